package io.lockstep.cli.common;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;

/** Raises Lockstep's revision above that of the source of an import. */
public final class RevisionRaise {
  /** Lockstep continues at least this far above the source, which cannot catch up meanwhile. */
  private static final long MARGIN = 1_000_000_000;

  /** The greatest revision of a source that Lockstep can pass. */
  public static final long SOURCE_MAX = (1L << 52) - 2 * MARGIN;

  private RevisionRaise() {}

  /** Rounds up, so that a repeated import usually keeps Lockstep's history. */
  public static void above(HttpApi api, long sourceRevision) {
    Json body = Json.object().put("at_least", (sourceRevision / MARGIN + 2) * MARGIN);
    api.call(ApiRequest.post("/v1/cluster/revision").body(body).retry(ApiRequest.Retry.REPEATABLE));
  }
}
