package io.lockstep.http.openapi;

import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.RawHttpClient;
import io.lockstep.http.fixture.RawHttpClient.Response;
import java.io.IOException;

/** Drives the operations on sequences through their statuses. */
final class SequenceScript {
  private static final String SHORT_TIMEOUT = "Request-Timeout: 100ms";

  private final Contract contract;
  private final RawHttpClient http;

  SequenceScript(Contract contract, HttpTestNode node) {
    this.contract = contract;
    this.http = node.client();
  }

  void run() throws IOException {
    request(404, "GET", "/v1/ids/order", "");
    request(200, "POST", "/v1/ids/order:next?count=3", "");
    request(200, "POST", "/v1/ids/order:next?format=hlc", "", "Idempotency-Key: ids-1");
    request(200, "POST", "/v1/ids/short:set", "{\"next\":\"7\",\"max\":\"9\"}");
    request(409, "POST", "/v1/ids/short:set", "{\"next\":\"10\"}");
    request(422, "POST", "/v1/ids/short:next?count=4", "");
    request(200, "GET", "/v1/ids/short", "");
    request(504, "GET", "/v1/ids/short?min_revision=99999", "", SHORT_TIMEOUT);
    request(422, "GET", "/v1/ids/" + "k".repeat(1025), "");
  }

  private Response request(int status, String method, String target, String body, String... headers)
      throws IOException {
    return contract.request(http, status, method, target, body, headers);
  }
}
