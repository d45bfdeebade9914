package io.lockstep.cli.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.linearizability.Operation;
import io.lockstep.linearizability.Verdict;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Condition;
import io.lockstep.linearizability.VersionedModel.Response;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the calls of 15 interleaved clients on a map, and checks the histories. */
class KeyRotationTest {
  private static final int CLIENTS = 15;

  private static final class OpenCall {
    Call call;
    long invoked;
    Response response;
  }

  private final Random random = new Random(1);
  private final KeyRotation keys = new KeyRotation("k/", new Random(2));
  private final Map<String, Response.Found> store = new HashMap<>();
  private final List<OpenCall> open = new ArrayList<>();
  private final List<KeyHistory> histories = new ArrayList<>();
  private long revision = 1;
  private long clock;

  @ParameterizedTest
  @ValueSource(doubles = {0, 0.1, 1})
  void historiesAreShortAndLegalHoweverManyOutcomesAreUnknown(double unknown) {
    run(30_000, unknown);
    assertTrue(histories.size() > 50, "complete histories: " + histories.size());
    for (KeyHistory history : histories) {
      List<Operation<Call, Response>> calls = history.calls();
      assertTrue(calls.size() <= KeyRotation.CALLS_MAX + KeyRotation.LAST_READS + 2 * CLIENTS);
      long lost = calls.stream().filter(call -> !call.isAnswered()).count();
      assertTrue(lost <= KeyRotation.UNKNOWN_MAX + CLIENTS);
      assertEquals(new Verdict.Legal(), history.verdict());
    }
  }

  @Test
  void writeThatIsLostDuringAnOutageIsFoundAfterwards() {
    Call first;
    do {
      first = keys.begin();
      clock++;
      end(first, Operation.answered("c", first, apply(first), clock, clock));
    } while (!store.containsKey(first.key()));
    for (int i = 0; i < 1_000; i++) {
      Call call = keys.begin();
      end(call, call instanceof Call.Put ? Operation.unknown("c", call, ++clock) : null);
    }
    assertEquals(List.of(), histories, "no key ends without reads");
    store.clear();
    long recovered = clock;
    run(1_000, 0);
    String key = first.key();
    KeyHistory history = histories.stream().filter(h -> h.key().equals(key)).findAny().get();
    assertInstanceOf(Verdict.Illegal.class, history.verdict());
    Operation<Call, Response> firstRead =
        history.calls().stream()
            .filter(call -> call.invokedAt() > recovered)
            .findFirst()
            .orElseThrow();
    assertEquals(firstRead, history.firstViolation());
  }

  /** Each step begins a call, applies one, or delivers its response. */
  private void run(int steps, double unknown) {
    for (int i = 0; i < steps; i++) {
      int client = random.nextInt(CLIENTS);
      if (client >= open.size()) {
        OpenCall begun = new OpenCall();
        begun.call = keys.begin();
        begun.invoked = ++clock;
        open.add(begun);
        continue;
      }
      OpenCall next = open.get(client);
      boolean lost = !(next.call instanceof Call.Get) && random.nextDouble() < unknown;
      if (next.response == null && !(lost && random.nextBoolean())) {
        next.response = apply(next.call);
        continue;
      }
      open.remove(client);
      end(
          next.call,
          lost
              ? Operation.unknown("c", next.call, next.invoked)
              : Operation.answered("c", next.call, next.response, next.invoked, ++clock));
    }
  }

  private void end(Call call, Operation<Call, Response> operation) {
    KeyHistory history = keys.end(call, operation);
    if (history != null) {
      histories.add(history);
    }
  }

  private Response apply(Call call) {
    Response.Found found = store.get(call.key());
    return switch (call) {
      case Call.Get _ -> found == null ? new Response.Missing() : found;
      case Call.Delete _ ->
          store.remove(call.key()) == null
              ? new Response.Missing()
              : new Response.Deleted(++revision);
      case Call.Put put -> {
        long current = found == null ? 0 : found.revision();
        if (put.condition() instanceof Condition.Absent && found != null
            || put.condition() instanceof Condition.RevisionIs is && is.revision() != current) {
          yield new Response.Refused(current);
        }
        long version = found == null ? 1 : found.version() + 1;
        store.put(put.key(), new Response.Found(put.value(), ++revision, version));
        yield new Response.Written(revision);
      }
    };
  }
}
