package io.lockstep.http.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.http.fixture.HttpTestNode;
import java.io.IOException;
import java.util.Collections;
import java.util.List;

/** Makes the operations on shards return the responses that depend on the state. */
final class ShardScript {
  private static final String GROUP = "/v1/shards/orders";

  private final Contract contract;
  private final RawHttpClient http;

  ShardScript(Contract contract, HttpTestNode node) {
    this.contract = contract;
    this.http = node.client();
  }

  private JsonNode request(int status, String method, String target, String... headers)
      throws IOException {
    return contract.request(http, status, method, target, "", headers).json();
  }

  private JsonNode post(int status, String verb, String body, String... headers)
      throws IOException {
    return contract
        .request(http, status, "POST", GROUP + verb, body.replace('\'', '"'), headers)
        .json();
  }

  private void release(int status, String lease, int shard, long token, int times)
      throws IOException {
    List<String> grants =
        Collections.nCopies(times, "{'shard':" + shard + ",'token':" + token + "}");
    String body = "{'lease':'" + lease + "','shards':" + grants + "}";
    post(status, ":release", body);
    // Giving back has the same body and the same refusals, but needs no moving shard.
    post(status == 409 ? 200 : status, ":give-back", body);
  }

  /** Leaves the group {@code orders} behind. */
  void run() throws IOException {
    String first = "{'worker':'a','count':2,'max':2,'ttl':'1h','grace':'1h'}";
    String lease = post(200, ":join", first, "Idempotency-Key: join").get("lease").asText();
    post(409, ":join", first);
    post(422, ":join", "{'worker':'b','ttl':'1ms'}");
    post(409, ":join", "{'worker':'b','count':3}");
    String second = post(200, ":join", "{'worker':'b','ttl':'1h'}").get("lease").asText();
    long token = request(200, "GET", GROUP).at("/shards/0/token").asLong();
    post(200, ":sign", "{'lease':'" + lease + "','shard':0}");
    post(200, ":sign", "{'lease':'" + second + "','shard':0}");
    release(409, lease, 0, token, 1);
    release(422, lease, 1, token, 1_001);
    release(200, lease, 1, token, 1);
    release(404, "00000000ffff0001ffff", 1, token, 1);
    release(404, request(201, "POST", "/v1/leases").get("id").asText(), 1, token, 1);
    post(200, ":drain", "{'workers':['a','b']}");
    post(200, ":drain", "{'workers':['a','b'],'cancel':true}");
    post(404, ":drain", "{'workers':['c']}");
    post(422, ":drain", "{'workers':" + Collections.nCopies(1_001, "'a'") + "}");
    request(200, "GET", "/v1/shards?problems");
    post(200, ":resize", "{'count':5}");
    post(409, ":resize", "{'count':6,'if_count':4}");
    post(404, ":remove", "{'worker':'c'}");
    post(200, ":remove", "{'worker':'b'}");
    request(409, "DELETE", GROUP);
    request(200, "GET", "/v1/leases/" + lease);
    request(200, "DELETE", "/v1/leases/" + lease);
    release(410, lease, 0, token, 1);
    post(410, ":join", first, "Idempotency-Key: join");
    request(200, "GET", GROUP + "?consistency=stale");
    request(504, "GET", GROUP + "?min_revision=99999", "Request-Timeout: 100ms");
    request(200, "DELETE", "/v1/leases/" + second);
    request(200, "DELETE", GROUP);
    request(200, "GET", "/v1/changes/orders?kind=shard");
    request(422, "GET", "/v1/changes/?kind=shard");
    request(422, "GET", "/v1/changes?kind=shard");
    withoutGroup(request(201, "POST", "/v1/leases").get("id").asText());
    post(200, ":join", first);
  }

  private void withoutGroup(String lease) throws IOException {
    request(404, "GET", GROUP);
    request(404, "DELETE", GROUP);
    post(404, ":join", "{'worker':'a'}");
    post(404, ":sign", "{'lease':'" + lease + "','shard':0}");
    post(404, ":resize", "{'count':5}");
    post(404, ":remove", "{'worker':'a'}");
    post(404, ":drain", "{'workers':['a']}");
    release(404, lease, 0, 1, 1);
  }
}
