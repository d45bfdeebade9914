package io.lockstep.client.internal;

import java.io.IOException;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One {@code POST /v1/batch}. It gives each call its result as soon as that arrives. It makes no
 * retry: each caller retries its own call, alone and by its own rule.
 */
final class Batch {
  static final int NOT_BATCHABLE = 422;

  /** The node may be of a release without batches, or a proxy may refuse the path. */
  private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofMinutes(1);

  /** Each read of a large value, and each call through a proxy, would otherwise be sent twice. */
  private static final Duration PAUSE_AFTER_NOT_BATCHABLE = Duration.ofSeconds(1);

  private static final Set<Integer> TEMPORARY_STATUSES = Set.of(408, 429, 502, 503, 504);

  private final Api api;
  private final Batches.Kind kind;
  private final List<BatchedCall> queued;

  /** The calls in the order of the request. A call that has its result is null. */
  private final List<@Nullable BatchedCall> open = new ArrayList<>();

  Batch(Api api, Batches.Kind kind, List<BatchedCall> calls) {
    this.api = api;
    this.kind = kind;
    this.queued = calls;
  }

  void send() {
    if (queued.size() == 1) {
      queued.get(0).dismiss();
      return;
    }
    boolean isCall = kind.purpose() == Sockets.Purpose.CALL;
    Deadline end = queued.get(queued.size() - 1).deadline;
    Attempt attempt = new Attempt(api, kind.route(), kind.share(), end::left);
    IOException failure = null;
    try (ConnectionSlots.Slot slot =
        api.connections.slots.claim(
            isCall ? ConnectionSlots.Priority.BATCH : ConnectionSlots.Priority.RELEASE)) {
      slot.take(Deadline.after(BatchedCall.QUEUED_MAX, api.settings().clock())::left);
      exchange(attempt, attempt.connect(kind.credentials(), kind.purpose()));
    } catch (IOException e) {
      failure = e;
    } catch (InterruptedException e) {
      failure = new IOException("the batch was interrupted", e);
    } finally {
      // Without a connection, each call tries for itself and finds the cause.
      queued.forEach(BatchedCall::dismiss);
      for (BatchedCall call : open) {
        if (call != null) {
          call.fail(failure != null ? failure : new IOException("the batch lacks a result"));
        }
      }
    }
  }

  private void exchange(Attempt attempt, Connection connection)
      throws IOException, InterruptedException {
    WakingCallers callers = api.batches.newCallers();
    List<BatchedCall> calls = new ArrayList<>(queued);
    calls.removeIf(call -> !call.board(callers));
    open.addAll(calls);
    queued.clear();
    if (calls.isEmpty()) {
      api.connections.giveBack(connection);
      return;
    }
    Request request = Request.post("/v1/batch").body(BatchJson.write(calls));
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("Content-Type", "application/json");
    headers.put("Accept", "application/x-ndjson");
    api.mover.announce(headers);
    try (ResponseStream response =
        attempt.exchange(connection, request, request.target(), headers, kind.credentials())) {
      if (response.status() == 200 && ForeignResponse.isOfNode(response)) {
        api.batches.responded(callers);
        response.forEachLine(line -> deliver(BatchJson.read(line), response));
      } else {
        refused(new Response(response, response.readAll(), attempt.sentAt()));
      }
    }
  }

  private void deliver(BatchJson.Result result, ResponseStream batch)
      throws IOException, InterruptedException {
    int index = result.index();
    BatchedCall call = index >= 0 && index < open.size() ? open.set(index, null) : null;
    if (call == null) {
      throw new ProtocolException("the batch has a result for no call");
    }
    ResponseStream response = batch.resultOfCall(result);
    if (response.isProblem(NOT_BATCHABLE, "not-batchable")) {
      if (!kind.isWrite()) {
        api.batches.pause(kind, PAUSE_AFTER_NOT_BATCHABLE);
      }
      call.dismiss();
    } else {
      call.complete(response);
    }
  }

  /** The calls count as not run only if a node says so. A proxy may have passed the batch on. */
  private void refused(Response refusal) throws ProtocolException {
    if (refusal.status() == NOT_BATCHABLE) {
      api.batches.pause(kind, PAUSE_AFTER_NOT_BATCHABLE);
    } else if (!TEMPORARY_STATUSES.contains(refusal.status())) {
      api.batches.pause(kind, PAUSE_AFTER_REFUSAL);
    }
    if (!ForeignResponse.requireProblem(refusal).text("outcome", "").equals("not_applied")) {
      throw new ProtocolException("the batch has failed with status " + refusal.status());
    }
    open.stream().filter(Objects::nonNull).forEach(BatchedCall::dismiss);
    open.clear();
  }
}
