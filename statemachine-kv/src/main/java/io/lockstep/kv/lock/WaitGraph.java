package io.lockstep.kv.lock;

import io.lockstep.kv.command.Intent;
import io.lockstep.kv.command.Intent.HeldGrant;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.TicketId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Plays out the best future of the waiters: each client finishes as soon as it has its locks, and
 * each grant ends unless a waiter has named it. The waiters that remain are stuck.
 *
 * <p>The graph has only the queues that can delay a waiter that has named grants.
 */
final class WaitGraph {
  /** A connected waiter. */
  static final class Client {
    final Waiter waiter;
    final Intent intent;
    final List<Line> lines = new ArrayList<>(1);
    final List<Hold> holds = new ArrayList<>(0);
    boolean isFinished;

    private Client(Waiter waiter, Intent intent) {
      this.waiter = waiter;
      this.intent = intent;
    }
  }

  /** A grant that lasts until all clients that have named it are finished. */
  static final class Hold {
    final Line line;
    final Grant grant;
    final Set<Client> clients = new LinkedHashSet<>();

    private Hold(Line line, Grant grant) {
      this.line = line;
      this.grant = grant;
    }
  }

  /** The waiters and grants that remain of a lock. */
  static final class Line {
    final Lock lock;
    final SequencedSet<Client> queue = new LinkedHashSet<>();
    final Set<Hold> holds = new LinkedHashSet<>();
    private long permits;

    private Line(Lock lock) {
      this.lock = lock;
    }

    boolean holdersExclude(Client client) {
      LockRequest request = client.waiter.request();
      if (lock.name().kind() == LockKind.SEMAPHORE) {
        return permits + request.permits().count() > request.permits().limit();
      }
      return !holds.isEmpty()
          && (request.mode() == LockMode.EXCLUSIVE || lock.grants().exclusive());
    }

    boolean hasFirst(Client client) {
      return !queue.isEmpty() && queue.getFirst().equals(client);
    }

    boolean admits(Client client) {
      return hasFirst(client) && !holdersExclude(client);
    }
  }

  /** A waiter can name only the grants of its own user. */
  private record Naming(HeldGrant grant, String user) {}

  private final LockTable locks;
  private final TicketIndex tickets;
  private final IntentTable intents;
  private final Function<TicketId, String> users;
  private final Steps steps;
  private final TreeMap<TicketId, Client> clients = new TreeMap<>();
  private final Map<LockName, Line> lines = new TreeMap<>();
  private final Map<Naming, List<Client>> namings = new LinkedHashMap<>();
  private final Queue<Line> unread = new ArrayDeque<>();

  WaitGraph(
      LockTable locks,
      TicketIndex tickets,
      IntentTable intents,
      Function<TicketId, String> users,
      Steps steps) {
    this.locks = locks;
    this.tickets = tickets;
    this.intents = intents;
    this.users = users;
    this.steps = steps;
  }

  /** Reads the state, and finishes each client that can finish. */
  void build() {
    steps.next(
        () -> steps.drain(intents.waiting().cursor()::nextKey, this::readIntent),
        () -> steps.drain(unread::poll, this::readLock),
        () -> steps.forEach(lines.values(), this::advance));
  }

  Iterable<Client> youngestFirst() {
    return clients.descendingMap().values();
  }

  /** Removes a client from its queues, ends its grants, and lets others go on. */
  void finish(Client client) {
    client.isFinished = true;
    client.lines.forEach(line -> line.queue.remove(client));
    steps.forEach(client.lines, this::advance);
    steps.forEach(client.holds, hold -> leave(hold, client));
  }

  private void leave(Hold hold, Client client) {
    if (hold.clients.remove(client) && hold.clients.isEmpty()) {
      hold.line.holds.remove(hold);
      hold.line.permits -= hold.grant.request().permits().count();
      advance(hold.line);
    }
  }

  private void advance(Line line) {
    if (!line.queue.isEmpty()) {
      Client first = line.queue.getFirst();
      if (first.lines.stream().allMatch(each -> each.admits(first))) {
        finish(first);
      }
    }
  }

  private void readIntent(TicketId ticket) {
    LockName name = tickets.lockOf(ticket);
    Waiter waiter = name == null ? null : locks.require(name).queue().get(ticket);
    if (waiter != null && !waiter.isDisconnected()) {
      steps.forEach(
          intents.of(waiter).holding(),
          grant ->
              namings
                  .computeIfAbsent(new Naming(grant, users.apply(ticket)), _ -> new ArrayList<>(1))
                  .add(clientOf(waiter)));
    }
  }

  private Client clientOf(Waiter waiter) {
    return clients.computeIfAbsent(
        waiter.ticket(),
        ticket -> {
          Client client = new Client(waiter, intents.of(waiter));
          steps.forEach(
              tickets.locksOf(ticket),
              name -> client.lines.add(lines.computeIfAbsent(name, this::newLine)));
          return client;
        });
  }

  private Line newLine(LockName name) {
    Line line = new Line(locks.require(name));
    unread.add(line);
    return line;
  }

  private void readLock(Line line) {
    steps.drain(
        line.lock.queue().connected().cursor()::nextValue,
        (Waiter waiter) -> line.queue.add(clientOf(waiter)));
    steps.drain(line.lock.grants().cursor()::nextValue, (Grant grant) -> readGrant(line, grant));
  }

  private void readGrant(Line line, Grant grant) {
    HeldGrant held = new HeldGrant(grant.lease(), grant.token());
    List<Client> holders = namings.get(new Naming(held, users.apply(grant.ticket())));
    if (holders != null) {
      Hold hold = new Hold(line, grant);
      line.holds.add(hold);
      line.permits += grant.request().permits().count();
      steps.forEach(
          holders,
          client -> {
            hold.clients.add(client);
            client.holds.add(hold);
          });
    }
  }
}
