package io.lockstep.system.faults;

import io.lockstep.linearizability.Operation;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Condition;
import io.lockstep.linearizability.VersionedModel.Response;
import io.lockstep.raft.sim.check.Violation;
import io.lockstep.system.harness.Http;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client that reads, writes, compares and deletes a few shared keys, and records each call with
 * its times. All values are different. After a number of calls it uses the next key, so that the
 * checker can decide each history.
 */
public final class RegisterClient implements Runnable {
  private static final int KEYS = 4;
  private static final int CALLS_ON_A_KEY = 120;

  /** A request, with the fields of a call in a batch. */
  record Sent(String method, String path, Map<String, String> headers, String body) {
    String[] headerPairs() {
      return headers.entrySet().stream()
          .flatMap(header -> Stream.of(header.getKey(), header.getValue()))
          .toArray(String[]::new);
    }
  }

  private final ClientContext context;
  private final String name;
  private final String prefix;
  private final AtomicLong calls;
  private final Map<String, Long> revisions = new TreeMap<>();
  private long number;

  /**
   * Creates a client.
   *
   * @param calls the number of calls so far, shared by all clients
   */
  RegisterClient(ClientContext context, String name, String prefix, AtomicLong calls) {
    this.context = context;
    this.name = name;
    this.prefix = prefix;
    this.calls = calls;
  }

  @Override
  public void run() {
    try {
      while (!context.isStopped()) {
        call();
        context.rest(20);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private void call() {
    Call call = nextCall();
    long invoked = System.nanoTime();
    Sent request = requestOf(call);
    Http.Answer answer =
        context.send(request.method, request.path, request.body, request.headerPairs());
    record(call, answer, invoked, System.nanoTime());
  }

  Call nextCall() {
    long generation = calls.getAndIncrement() / ((long) CALLS_ON_A_KEY * KEYS);
    String key = prefix + context.random.nextInt(KEYS) + "." + generation;
    int dice = context.random.nextInt(16);
    if (dice < 6) {
      return new Call.Get(key);
    } else if (dice < 14) {
      Condition condition = dice < 10 ? new Condition.Always() : expected(key);
      return new Call.Put(key, name + "-" + ++number, condition);
    }
    boolean blind = dice == 14 || expected(key) instanceof Condition.Absent;
    return new Call.Delete(key, blind ? new Condition.Always() : expected(key));
  }

  /** The last value that the client saw, which may be outdated. */
  private Condition expected(String key) {
    long revision = revisions.getOrDefault(key, 0L);
    return revision == 0 ? new Condition.Absent() : new Condition.RevisionIs(revision);
  }

  static Sent requestOf(Call call) {
    String path = "/v1/kv/" + call.key();
    return switch (call) {
      case Call.Put put -> new Sent("PUT", path, headers(put.condition()), put.value());
      case Call.Delete delete -> new Sent("DELETE", path, headers(delete.condition()), "");
      case Call.Get get -> new Sent("GET", path, Map.of(), "");
    };
  }

  void record(Call call, Http.Answer answer, long invoked, long returned) {
    Response response = response(call, answer);
    if (response != null) {
      remember(call.key(), response);
      context.history.add(Operation.answered(name, call, response, invoked, returned));
    } else if (call instanceof Call.Get) {
      demandOutcome(answer);
    } else if (!ClientContext.hadNoEffect(answer)) {
      demandOutcome(answer);
      context.history.add(Operation.unknown(name, call, invoked));
    }
  }

  private static Map<String, String> headers(Condition condition) {
    return switch (condition) {
      case Condition.Always always -> Map.of();
      case Condition.Absent absent -> Map.of("If-None-Match", "*");
      case Condition.Present present -> Map.of("If-Match", "*");
      case Condition.RevisionIs is -> Map.of("If-Match", "\"" + is.revision() + "\"");
    };
  }

  /** Converts an answer for the checker. Returns null if it has no definite result. */
  public static @Nullable Response response(Call call, Http.Answer answer) {
    return call instanceof Call.Get ? found(answer) : done(call instanceof Call.Put, answer);
  }

  private static @Nullable Response found(Http.Answer answer) {
    return switch (answer.status()) {
      case 200 ->
          new Response.Found(
              answer.text("value"), answer.number("mod_revision"), answer.number("version"));
      case 404 -> new Response.Missing();
      default -> null;
    };
  }

  private static @Nullable Response done(boolean put, Http.Answer answer) {
    return switch (answer.status()) {
      case 200, 201 ->
          put
              ? new Response.Written(answer.number("mod_revision"))
              : new Response.Deleted(answer.number("revision"));
      case 404 -> put ? null : new Response.Missing();
      case 412 -> new Response.Refused(answer.numberOr("mod_revision", 0));
      default -> null;
    };
  }

  private void remember(String key, Response response) {
    switch (response) {
      case Response.Written written -> revisions.put(key, written.revision());
      case Response.Found found -> revisions.put(key, found.revision());
      case Response.Deleted deleted -> revisions.remove(key);
      case Response.Missing missing -> revisions.remove(key);
      case Response.Refused refused -> revisions.put(key, refused.current());
    }
  }

  /** Checks that an error tells the outcome of the request. */
  private void demandOutcome(Http.Answer answer) {
    if (answer.status() != 0 && answer.textOr("outcome", "").isEmpty() || answer.status() == 500) {
      context.history.report(
          new Violation("an error says what became of the request", answer.toString()));
    }
  }
}
