package io.lockstep.http.batch;

import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.server.BatchCalls;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.raft.node.CoalescedTask;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * {@code POST /v1/batch}: serves each call as a request of its own, and sends the results. Owned by
 * the loop of the exchange.
 */
public final class Batch {
  public static final String PATH = "/v1/batch";

  static final int CALLS_MAX = 128;
  static final int CALL_BODY_BYTES_MAX = 4 << 10;
  static final int CALL_HEADERS_MAX = 32;
  private static final int BODY_BYTES_MAX = 256 << 10;

  private static final int CALLS_PER_STEP = 64;

  /** How long a line that is ready waits for the other results, to share a write with them. */
  private static final long GATHER_MILLIS = 20;

  private static final long NO_TIMER = -1;
  private static final int OK = 200;

  /** The headers of the batch that apply to its calls. A call can replace only the timeout. */
  private static final List<CharSequence> INHERITED =
      List.of(HttpHeaders.AUTHORIZATION, HeaderNames.REQUEST_TIMEOUT);

  private final Exchange exchange;
  private final BatchCalls exchanges;
  private final List<Call> calls;
  private final boolean inLines;
  private final HeaderList inherited = new HeaderList();

  /** The calls whose results are not sent yet. */
  private final List<CallChannel> ready;

  private int answered;
  private long gatherTimer = NO_TIMER;

  private Batch(Exchange exchange, BatchCalls exchanges, List<Call> calls, boolean inLines) {
    this.exchange = exchange;
    this.exchanges = exchanges;
    this.calls = calls;
    this.inLines = inLines;
    this.ready = new ArrayList<>(calls.size());
    for (CharSequence name : INHERITED) {
      String value = exchange.header(name);
      if (value != null) {
        inherited.add(name, value);
      }
    }
  }

  public static void serve(Exchange exchange) {
    exchange.query().finish();
    exchange.deadlineNanos(0); // Refuses an invalid timeout.
    boolean inLines =
        AcceptHeader.prefersSecond(
            exchange.list(HttpHeaders.ACCEPT),
            HeaderNames.JSON.toString(),
            HeaderNames.NDJSON.toString());
    BatchCalls exchanges = exchange.carryCalls();
    exchange.body(
        BODY_BYTES_MAX,
        ProblemCode.BODY_TOO_LARGE,
        body -> {
          List<Call> calls = CallParser.parse(body);
          exchanges.admit(calls.size(), body.length());
          new Batch(exchange, exchanges, calls, inLines).begin();
        });
  }

  private void begin() {
    if (calls.isEmpty()) {
      sendAll();
    }
    for (int next = 0; next < calls.size(); next += CALLS_PER_STEP) {
      int from = next;
      int end = Math.min(calls.size(), from + CALLS_PER_STEP);
      // Raft's loop wakes once for a step, so its proposals share a force and a message.
      exchange.runFairly(() -> CoalescedTask.scheduleAtEndOf(() -> beginCalls(from, end)));
    }
  }

  private void beginCalls(int from, int end) {
    HttpOptions.Sizes sizes = exchange.loop().options().sizes();
    for (int i = from; i < end; i++) {
      Call call = calls.get(i);
      Problem refusal = call.refusal(sizes);
      call.headers().addAbsent(inherited);
      Exchange ofCall = exchanges.begin(new CallChannel(this, exchange.channel(), i, call));
      if (refusal == null) {
        exchange.loop().serveCall(ofCall);
      } else {
        ofCall.problem(refusal);
      }
    }
  }

  /** Takes the result of a call. */
  void answered(CallChannel call) {
    ready.add(call);
    answered++;
    if (exchange.channel().isHeadWritten()) {
      if (ready.size() == 1) {
        exchange.runOnLoop(this::sendReady);
      }
    } else if (answered == calls.size()) {
      // In a task, so that the call has given back its quota and is logged before the client knows.
      exchange.runOnLoop(this::sendAll);
      if (gatherTimer != NO_TIMER) {
        exchange.loop().context().owner().cancelTimer(gatherTimer);
      }
    } else if (inLines && answered == 1) {
      gatherTimer =
          exchange
              .loop()
              .context()
              .owner()
              .setTimer(GATHER_MILLIS, _ -> exchange.run(this::beginStream));
    }
  }

  private void sendAll() {
    long revision = exchange.serverContext().nodeInfo().revision();
    if (inLines) {
      exchange.send(OK, revision, HeaderNames.NDJSON, takeLines());
    } else {
      ready.sort(Comparator.comparingInt(CallChannel::index));
      JsonWriter json = exchange.json().begin().name("results").beginArray();
      ready.forEach(call -> call.writeResult(json));
      exchange.answer(OK, revision, json.endArray().end());
    }
  }

  private void beginStream() {
    if (!exchange.isOver()) {
      long revision = exchange.serverContext().nodeInfo().revision();
      exchange.response().begin(OK, revision, HeaderNames.NDJSON);
      sendReady();
    }
  }

  private void sendReady() {
    exchange.channel().write(takeLines(), () -> {});
    if (answered == calls.size()) {
      exchange.response().end(OK);
    }
  }

  private Buffer takeLines() {
    JsonWriter json = exchange.json();
    for (CallChannel call : ready) {
      call.writeResult(json);
      json.plain("\n");
    }
    ready.clear();
    return Buffer.buffer(json.size()).appendBytes(json.array(), 0, json.size());
  }
}
