package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Grant.Kind;
import io.lockstep.client.Json;
import java.util.List;

/**
 * Identifies a grant, and builds the requests that renew and release it. All shards of a worker
 * count as one grant.
 *
 * @param names the locks that the client acquired together, or else one name; for shards, the group
 * @param token the fencing token; 0 for shards, because each shard has its own
 */
record GrantId(Kind kind, List<String> names, long token, String lease) {
  static String path(Kind kind, String name) {
    String collection =
        switch (kind) {
          case LOCK -> "/v1/locks/";
          case SEMAPHORE -> "/v1/semaphores/";
          case ELECTION -> "/v1/elections/";
          case ONCE -> "/v1/once/";
          case SHARD -> "/v1/shards/";
        };
    return collection + Request.escape(name);
  }

  /** Names the grant at the start of a message, such as "The lock 'report'". */
  static String subject(Kind kind, List<String> names) {
    String noun =
        switch (kind) {
          case LOCK -> "The lock '";
          case SEMAPHORE -> "The permit of '";
          case ELECTION -> "The leadership of '";
          case ONCE -> "The claim of '";
          case SHARD -> "The worker of '";
        };
    return noun + String.join("', '", names) + "'";
  }

  String subject() {
    return subject(kind, names);
  }

  /**
   * Renews a lock, permit or leadership by its name. A renewal of its lease could still succeed
   * after an operator has forced a release.
   */
  Request renewal() {
    return kind == Kind.ONCE || kind == Kind.SHARD ? LeaseClient.renewal(lease) : byLease("renew");
  }

  Request release() {
    return switch (kind) {
      case LOCK, SEMAPHORE -> byLease("release").batchable();
      case ELECTION -> byLease("resign");
      case ONCE, SHARD -> LeaseClient.deletion(lease);
    };
  }

  Request post(String verb, Json body) {
    return Request.post(path(kind, names.get(0)) + ":" + verb).body(body);
  }

  /** Selects the holder by its lease, because shared holders can have the same token. */
  private Request byLease(String verb) {
    return post(verb, Json.object().put("lease", lease)).retry(ApiRequest.Retry.REPEATABLE);
  }
}
