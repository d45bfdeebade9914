package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;

/** A worker's membership in a group of shards, from one join to the end of its lease. */
final class WorkerLease {
  final Api api;
  final GrantId id;
  final LeaseTimer timer;
  final String worker;

  /** The last known number of shards in the group. */
  volatile int count;

  /** Starts to renew the lease in the response to a join. */
  WorkerLease(LeaseClient leases, GrantRequest join, Response response) {
    Json body = response.json();
    this.api = leases.api;
    this.id = join.granted(body);
    this.worker = body.text("worker");
    this.count = ShardJson.count(body);
    this.timer = leases.startRenewing(id.lease(), id, Expiry.of(response));
  }

  String group() {
    return id.names().get(0);
  }

  /** Returns a request of this worker that is safe to repeat. */
  Request post(String verb, Json body) {
    return id.post(verb, body.put("lease", id.lease())).retry(ApiRequest.Retry.REPEATABLE);
  }

  /** Deletes the lease, in the background if necessary. All tasks must have ended. */
  void leave() {
    timer.release();
    api.cleanups.releaseOrLog(id.subject(), id.release());
  }
}
