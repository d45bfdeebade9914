package io.lockstep.system.faults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.system.harness.Http;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** A client that sends the calls of several {@link RegisterClient}s in one batch. */
final class BatchClient implements Runnable {
  private static final int CALLS = 3;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ClientContext context;
  private final List<RegisterClient> callers;

  BatchClient(ClientContext context, String name, String prefix) {
    AtomicLong calls = new AtomicLong();
    this.context = context;
    this.callers =
        IntStream.range(0, CALLS)
            .mapToObj(i -> new RegisterClient(context, name + i, prefix, calls))
            .toList();
  }

  @Override
  public void run() {
    try {
      while (!context.isStopped()) {
        sendBatch();
        context.rest(40);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private void sendBatch() {
    List<Call> calls = callers.stream().map(RegisterClient::nextCall).toList();
    JsonNode body =
        JSON.valueToTree(Map.of("calls", calls.stream().map(RegisterClient::requestOf).toList()));
    long invoked = System.nanoTime();
    Http.Answer batch = context.send("POST", "/v1/batch", body.toString());
    long returned = System.nanoTime();
    if (batch.status() != 0 && batch.status() != 200) {
      return; // The node has run no call. Otherwise the checker finds a value that nobody wrote.
    }
    for (int i = 0; i < CALLS; i++) {
      Http.Answer answer = batch.status() == 0 ? batch : resultOf(batch, i);
      callers.get(i).record(calls.get(i), answer, invoked, returned);
    }
  }

  private static Http.Answer resultOf(Http.Answer batch, int index) {
    JsonNode result = batch.json().required("results").required(index);
    return new Http.Answer(
        result.required("status").asInt(), result.path("json").toString(), null, null);
  }
}
