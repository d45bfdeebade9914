package io.lockstep.kv.lock;

import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.WaitGraph.Client;
import io.lockstep.kv.lock.WaitGraph.Hold;
import io.lockstep.kv.lock.WaitGraph.Line;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the deadlocks of one immutable state, in steps. It is no part of the replicated rules.
 *
 * <p>After each cycle it assumes that the cycle's first waiter fails. So cycles that one failure
 * resolves count as one deadlock. Owned by one thread.
 */
public final class DeadlockSearch {
  /** The pieces of work in one step. Each handles one waiter, grant or name. */
  private static final int STEP_PIECES = 1_000;

  public static final int STEPS_MAX = 1_000;

  /** The most cycles that one search finds, of each of the two sorts. */
  public static final int CYCLES_MAX = 100;

  /**
   * The deadlocks of a state.
   *
   * @param breakable the cycles whose first waiter has asked to fail
   * @param lasting the cycles that remain after these failures
   * @param isComplete false if the search has stopped at a limit
   */
  public record Found(List<Cycle> breakable, List<Cycle> lasting, boolean isComplete) {
    public static final Found NOTHING = new Found(List.of(), List.of(), true);
  }

  /** {@code client} keeps {@code line} from the client of the path {@code before}. */
  private record Path(@Nullable Path before, Client client, Line line, @Nullable TicketId grant) {}

  private final Steps steps = new Steps();
  private final WaitGraph graph;
  private final List<Cycle> breakable = new ArrayList<>();
  private final List<Cycle> lasting = new ArrayList<>();
  private int stepsLeft = STEPS_MAX;

  /** {@code users} gives the user of a ticket, or the empty text. */
  public DeadlockSearch(
      LockTable locks, TicketIndex tickets, IntentTable intents, Function<TicketId, String> users) {
    graph = new WaitGraph(locks, tickets, intents, users, steps);
    steps.next(
        graph::build,
        () -> collect(breakable, client -> client.intent.failOnDeadlock()),
        () -> collect(lasting, _ -> true));
  }

  /** Runs one step. Returns null until the search has ended. */
  public @Nullable Found advance() {
    boolean isDone = steps.run(STEP_PIECES);
    if (!isDone && --stepsLeft > 0) {
      return null;
    }
    // Beyond the limit, a cycle of the second sort may still have a waiter that asks to fail.
    boolean hasAllBreakable = breakable.size() < CYCLES_MAX;
    return new Found(
        List.copyOf(breakable),
        hasAllBreakable ? List.copyOf(lasting) : List.of(),
        isDone && hasAllBreakable && lasting.size() < CYCLES_MAX);
  }

  /** Repeats its pass while it finds cycles, because one cycle can hide another. */
  private void collect(List<Cycle> cycles, Predicate<Client> mayBeFirst) {
    int before = cycles.size();
    Bystanders bystanders = new Bystanders(steps);
    Consumer<Client> searchFrom =
        client -> {
          boolean isSuspect = !client.isFinished && !bystanders.contains(client);
          if (isSuspect && mayBeFirst.test(client) && cycles.size() < CYCLES_MAX) {
            new Walk(client, cycles).begin();
          }
        };
    steps.next(
        () -> bystanders.findAmong(graph.youngestFirst()),
        () -> steps.forEach(graph.youngestFirst(), searchFrom),
        () -> {
          if (cycles.size() > before) {
            collect(cycles, mayBeFirst);
          }
        });
  }

  /** A breadth-first search for the shortest way from a client back to itself. */
  private final class Walk {
    private final Client start;
    private final List<Cycle> cycles;
    private final Queue<Path> open = new ArrayDeque<>();
    private final Set<Client> reached = new LinkedHashSet<>();
    private final Set<Line> holdersReached = new LinkedHashSet<>();

    Walk(Client start, List<Cycle> cycles) {
      this.start = start;
      this.cycles = cycles;
    }

    void begin() {
      steps.next(() -> leave(start, null), () -> steps.drain(open::poll, this::arrive));
    }

    private void arrive(Path path) {
      if (path.client().equals(start)) {
        open.clear();
        cycles.add(cycleOf(path));
        graph.finish(start);
      } else {
        leave(path.client(), path);
      }
    }

    /**
     * The queue counts only if the holders would admit the client. Otherwise no waiter is to blame.
     */
    private void leave(Client client, @Nullable Path path) {
      steps.forEach(
          client.lines,
          line -> {
            if (line.holdersExclude(client)) {
              reachHolders(path, line);
            } else if (!line.hasFirst(client)) {
              reach(new Path(path, line.queue.getFirst(), line, null));
            }
          });
    }

    private void reachHolders(@Nullable Path path, Line line) {
      if (holdersReached.add(line)) {
        steps.forEach(line.holds, hold -> reachClients(path, hold));
      }
    }

    private void reachClients(@Nullable Path path, Hold hold) {
      steps.forEach(
          hold.clients, client -> reach(new Path(path, client, hold.line, hold.grant.ticket())));
    }

    private void reach(Path path) {
      if (reached.add(path.client())) {
        open.add(path);
      }
    }
  }

  private static Cycle cycleOf(Path last) {
    List<Path> backwards = new ArrayList<>();
    for (Path path = last; path != null; path = path.before()) {
      backwards.add(path);
    }
    List<Cycle.Link> links = new ArrayList<>();
    Path at = last;
    for (Path next : backwards.reversed().subList(0, Math.min(backwards.size(), Cycle.LINKS_MAX))) {
      Waiter waiter = at.client().waiter;
      links.add(
          new Cycle.Link(
              waiter.ticket(),
              waiter.request().owner(),
              at.line().lock.name(),
              at.grant(),
              next.line().lock.name()));
      at = next;
    }
    return new Cycle(links, backwards.size());
  }
}
