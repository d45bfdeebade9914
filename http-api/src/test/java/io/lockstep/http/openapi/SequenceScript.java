package io.lockstep.http.openapi;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.Command.ReserveIds;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Sequence;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.SubmissionResult;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Drives the operations on sequences through their statuses. */
final class SequenceScript {
  private static final String SHORT_TIMEOUT = "Request-Timeout: 100ms";

  private final Contract contract;
  private final HttpTestNode node;
  private final RawHttpClient http;

  SequenceScript(Contract contract, HttpTestNode node) {
    this.contract = contract;
    this.node = node;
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
    leapPastTheMaximum();
    request(409, "POST", "/v1/ids/short:next", "");
    request(409, "POST", "/v1/ids/short:set", "{\"next\":\"8\"}");
    request(200, "GET", "/v1/ids/short", "");
  }

  /** This node cannot be restored. So a reservation leaves the owner that a restore would. */
  private void leapPastTheMaximum() {
    Bytes name = Bytes.utf8("short");
    long owner = new Sequence(7, 0, 0, 1).leapedTo(10, 0, 1).owner();
    CompletableFuture<SubmissionResult> answer = new CompletableFuture<>();
    node.coordinator.submit(
        new Request(Principal.NODES, null, new ReserveIds(name, 3, owner, 0)),
        node.clock.nanoTime() + TimeUnit.SECONDS.toNanos(30),
        answer::complete);
    answer.join();
  }

  private Response request(int status, String method, String target, String body, String... headers)
      throws IOException {
    return contract.request(http, status, method, target, body, headers);
  }
}
