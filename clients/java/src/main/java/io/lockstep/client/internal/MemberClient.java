package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.ClusterStatus;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.client.Members;
import java.util.List;

/** Sends the requests of {@link Members}. Their routes take no idempotency key. */
record MemberClient(Api api, Lockstep client) implements Members {
  private static final String MEMBERS = "/v1/cluster/members";

  @Override
  public List<ClusterStatus.Member> list() {
    return client.status().members();
  }

  @Override
  public void promote(String id) {
    api.call(
        Request.post(Names.path(MEMBERS, id) + ":promote").retry(ApiRequest.Retry.AT_MOST_ONCE));
  }

  @Override
  public void remove(String id) {
    api.call(Request.delete(Names.path(MEMBERS, id)).retry(ApiRequest.Retry.AT_MOST_ONCE));
  }

  @Override
  public void transferLeadership(String id) {
    Json body = Json.object().put("to", Names.required(id));
    api.call(
        Request.post("/v1/cluster:transfer-leadership")
            .body(body)
            .retry(ApiRequest.Retry.REPEATABLE));
  }
}
