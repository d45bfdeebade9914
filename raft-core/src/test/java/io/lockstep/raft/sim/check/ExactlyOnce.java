package io.lockstep.raft.sim.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that each mutation took effect as often as its answers allow (contract, Idempotent
 * requests): once if it was answered as applied, never if it was refused, and at most once in any
 * case. All retries with one idempotency key must get the same answer.
 */
public final class ExactlyOnce {
  private final Map<String, Request> requests = new TreeMap<>();

  /** The answers and effects of one mutation, which is named by a text that its effect contains. */
  private static final class Request {
    final List<String> answers = new ArrayList<>();
    final List<Long> effects = new ArrayList<>();
    boolean refused;
    boolean applied;
  }

  private Request request(String name) {
    return requests.computeIfAbsent(name, n -> new Request());
  }

  /** Records that an attempt was answered as applied, with this answer. */
  public void applied(String name, String answer) {
    request(name).applied = true;
    request(name).answers.add(answer);
  }

  /** Records that every attempt was answered as certainly not applied. */
  public void refused(String name) {
    request(name).refused = true;
  }

  /** Records that the mutation took effect at {@code revision}, according to the final history. */
  public void effect(String name, long revision) {
    request(name).effects.add(revision);
  }

  /** Throws {@link Violation} if a mutation took effect too often or contradicts its answers. */
  public void check() {
    for (Map.Entry<String, Request> entry : requests.entrySet()) {
      String name = entry.getKey();
      Request request = entry.getValue();
      if (request.effects.size() > 1) {
        throw new Violation("exactly once", name + " took effect at " + request.effects);
      }
      if (request.applied && request.effects.isEmpty()) {
        throw new Violation("no acknowledged write is lost", name + " " + request.answers);
      }
      if (request.refused && !request.applied && !request.effects.isEmpty()) {
        throw new Violation("a refused request has no effect", name + " at " + request.effects);
      }
      if (request.answers.stream().distinct().count() > 1) {
        throw new Violation("a retry gets the first answer", name + " " + request.answers);
      }
    }
  }
}
