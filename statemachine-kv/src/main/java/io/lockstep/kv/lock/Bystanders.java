package io.lockstep.kv.lock;

import io.lockstep.kv.command.LockName;
import io.lockstep.kv.lock.WaitGraph.Client;
import io.lockstep.kv.lock.WaitGraph.Line;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the stuck clients that only wait behind a cycle: those for which nobody waits, or only
 * other bystanders. A search for a cycle from each of them would take quadratic time.
 */
final class Bystanders {
  /** The clients that wait for the holders of a lock, and those that wait for its first waiter. */
  private static final class Demand {
    int forHolders;
    int forFirst;
  }

  private final Map<LockName, Demand> demands = new TreeMap<>();
  private final Set<Client> found = new LinkedHashSet<>();
  private final Steps steps;

  Bystanders(Steps steps) {
    this.steps = steps;
  }

  void findAmong(Iterable<Client> clients) {
    steps.next(
        () -> steps.forEach(clients, client -> count(client, 1)),
        () -> steps.forEach(clients, this::examine));
  }

  boolean contains(Client client) {
    return found.contains(client);
  }

  private void examine(Client client) {
    if (!client.isFinished && !isAwaited(client) && found.add(client)) {
      count(client, -1);
    }
  }

  private boolean isAwaited(Client client) {
    return client.holds.stream().anyMatch(hold -> demand(hold.line).forHolders > 0)
        || client.lines.stream()
            .anyMatch(line -> line.hasFirst(client) && demand(line).forFirst > 0);
  }

  private void count(Client client, int change) {
    if (!client.isFinished) {
      steps.forEach(client.lines, line -> count(client, line, change));
    }
  }

  private void count(Client client, Line line, int change) {
    Demand demand = demand(line);
    if (line.holdersExclude(client)) {
      demand.forHolders += change;
      if (demand.forHolders == 0) {
        steps.forEach(line.holds, hold -> steps.forEach(hold.clients, this::examine));
      }
    } else if (!line.hasFirst(client)) {
      demand.forFirst += change;
      if (demand.forFirst == 0) {
        examine(line.queue.getFirst());
      }
    }
  }

  private Demand demand(Line line) {
    return demands.computeIfAbsent(line.lock.name(), _ -> new Demand());
  }
}
