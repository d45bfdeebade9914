package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.lock.LockView;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.CoordinatorFixture.Answers;
import io.lockstep.service.CoordinatorFixture.Proposed;
import io.lockstep.service.CoordinatorFixture.Sent;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * At random, clients wait for one lock, disconnect, and retry with their idempotency keys, while
 * the log refuses or loses proposals and the leader changes. In a final phase without faults, the
 * lock must not stay free while a client waits, no disconnected client may be granted it, and every
 * wait must end.
 */
class RandomWaitsTest {
  private static final long SEEDS = Long.getLong("http.seeds", 60);
  private static final Bytes LOCK = Bytes.utf8("l");
  private static final int STEPS = 400;
  private static final long GRAIN_MILLIS = 20;

  /** Longer than the longest wait. */
  private static final long FAULTLESS_MILLIS = 80_000;

  /** After this time no earlier message is in flight. */
  private static final long SETTLED_MILLIS = 3_000;

  /** A client's connection with a request for the lock. */
  private record Client(
      @Nullable String key,
      LeaseSource holder,
      LockWait lockWait,
      Answers answers,
      long[] disconnectedAt) {
    boolean hasDisconnected() {
      return disconnectedAt[0] > 0;
    }

    /** Whether the client was connected at this time or shortly before. */
    boolean wasConnected(long time) {
      return hasDisconnected()
          ? time <= disconnectedAt[0] + SETTLED_MILLIS
          : answers.all.isEmpty() || answers.all.getFirst() instanceof SubmissionResult.Done;
    }

    boolean waits() {
      return !hasDisconnected() && answers.all.isEmpty();
    }
  }

  @Test
  @InGroup(Group.SIMULATION)
  void onlyConnectedClientsAreGrantedTheLock() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      new Run(seed).run();
    }
  }

  private static final class Run {
    private final long seed;
    private final SplittableRandom random;
    private final CoordinatorFixture node = new CoordinatorFixture();
    private final List<LeaseId> leases = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private final StringBuilder log = new StringBuilder();
    private long now = 1;
    private int keys;

    Run(long seed) {
      this.seed = seed;
      random = new SplittableRandom(seed);
    }

    private void log(String event) {
      log.append(now).append(": ").append(event).append('\n');
    }

    private String history() {
      return "seed " + seed + "\n" + log;
    }

    void run() {
      for (long i = 0; i < 3; i++) {
        Command lease = new Command.LeaseGrant(80_000_000, i);
        leases.add(((Result.LeaseGranted) node.applyElsewhere(lease).result()).lease());
      }
      for (int i = 0; i < STEPS; i++) {
        step();
      }
      node.leader = random.nextBoolean() ? CoordinatorFixture.SELF : CoordinatorFixture.OTHER;
      log("no faults from now on; leader is " + node.leader);
      runWithoutFaults();
      for (Client one : clients) {
        assertTrue(one.hasDisconnected() || one.answers().all.size() == 1, this::history);
      }
      assertEquals(
          new Coordinator.OpenRequests(0, 0, 0), node.coordinator.openRequests(), this::history);
    }

    private void step() {
      int kind = random.nextInt(40);
      Client client = clients.isEmpty() ? null : clients.get(random.nextInt(clients.size()));
      if (kind < 4 || client == null) {
        LeaseSource lease =
            new LeaseSource.ExistingLease(leases.get(random.nextInt(leases.size())));
        boolean ownLease = random.nextInt(3) > 0;
        String key = random.nextInt(3) > 0 ? "k" + keys++ : null;
        acquire(
            key,
            ownLease ? new LeaseSource.OwnLease(600_000) : lease,
            random.nextInt(1_000, 60_000));
      } else if (kind < 8) {
        disconnect(client);
      } else if (kind == 8) {
        retry(client);
      } else if (kind < 11) {
        release();
      } else if (kind == 11) {
        node.leader =
            switch (random.nextInt(4)) {
              case 0 -> null;
              case 1 -> CoordinatorFixture.OTHER;
              default -> CoordinatorFixture.SELF;
            };
        log("leader is " + node.leader);
      } else if (kind < 25) {
        completeProposals(random.nextInt(10));
        answerForwards(false);
      } else {
        advance(random.nextInt(8) == 0 ? random.nextInt(1_200) : GRAIN_MILLIS);
      }
    }

    private void acquire(@Nullable String key, LeaseSource holder, long waitMillis) {
      String owner = String.valueOf(clients.size());
      Answers answers = new Answers();
      LockAcquire acquire =
          AcquireRequests.exclusive(
                  LOCK,
                  holder,
                  owner,
                  waitMillis,
                  node.coordinator.server(),
                  key != null,
                  node.coordinator.nonce())
              .confirmable(true);
      RequestKey requestKey =
          key == null ? null : new RequestKey("t", Bytes.utf8(key), Bytes.EMPTY);
      Request request = new Request("t", requestKey, acquire);
      log(owner + " acquires with key " + key + ", waits " + waitMillis + " ms");
      LockWait lockWait =
          node.coordinator.acquire(request, acquire, node.time.in(waitMillis + 5_000), answers);
      clients.add(new Client(key, holder, lockWait, answers, new long[1]));
    }

    private void disconnect(Client client) {
      if (client.waits()) {
        log(clients.indexOf(client) + " disconnects");
        client.disconnectedAt()[0] = now;
        client.lockWait().cancel();
      }
    }

    private void retry(Client client) {
      String key = client.key();
      if (key != null && clients.stream().noneMatch(one -> key.equals(one.key()) && one.waits())) {
        acquire(key, client.holder(), 30_000);
      }
    }

    private void release() {
      LockView lock = node.states.view().lock(LockName.lock(LOCK), 1);
      if (lock != null && lock.holder() != null) {
        log(lock.holder().owner() + " releases");
        node.applyElsewhere(
            new Command.LockRelease(LOCK, new GrantReference.ByToken(lock.holder().token())));
      }
    }

    /** The log commits, refuses or loses all proposals, or delays them. */
    private void completeProposals(int kind) {
      if (kind < 5) {
        node.commit();
      } else if (kind == 5) {
        node.fail(new Outcome.NotLeader(null));
      } else if (kind == 6) {
        node.fail(new Outcome.Unknown());
      } else if (kind == 7) {
        List.copyOf(node.proposed).stream().map(Proposed::request).forEach(node::applyElsewhere);
        node.fail(new Outcome.Unknown());
      }
    }

    /** Acts as a remote leader that commits, refuses or loses the forwarded requests. */
    private void answerForwards(boolean withoutFaults) {
      List<Sent> sent = List.copyOf(node.sent);
      node.sent.clear();
      for (Sent one : sent) {
        if (one.message() instanceof ServiceMessage.Forward forward) {
          ServiceMessage answer = answer(forward, withoutFaults ? 0 : random.nextInt(8));
          if (answer != null) {
            node.arrive(CoordinatorFixture.OTHER, answer);
          }
        }
      }
    }

    private @Nullable ServiceMessage answer(ServiceMessage.Forward forward, int kind) {
      long start = CoordinatorFixture.START;
      if (kind == 4 || kind == 5) {
        RequestRefusal reason = kind == 4 ? RequestRefusal.NO_LEADER : RequestRefusal.OVERLOADED;
        return new ServiceMessage.Refused(start, forward.id(), reason);
      }
      if (kind == 7) {
        return null;
      }
      AppliedResult applied = node.applyElsewhere(RequestCodec.decode(forward.payload()));
      return kind == 6
          ? new ServiceMessage.OutcomeUnknown(start, forward.id())
          : new ServiceMessage.Answered(start, forward.id(), applied, node.timing);
    }

    private void advance(long millis) {
      node.time.advance(millis);
      node.advanceClusterTime(millis);
      now += millis;
    }

    /** Runs without faults. After a settling time, each holder releases the lock promptly. */
    private void runWithoutFaults() {
      final long start = now;
      long free = 0;
      while (now < start + FAULTLESS_MILLIS) {
        advance(GRAIN_MILLIS);
        node.commit();
        answerForwards(true);
        LockView lock = node.states.view().lock(LockName.lock(LOCK), 1);
        boolean held = lock != null && lock.holder() != null;
        free = held || clients.stream().noneMatch(Client::waits) ? 0 : free + GRAIN_MILLIS;
        assertTrue(free < 2 * SETTLED_MILLIS, () -> "a client waits for a free lock: " + history());
        if (held && now > start + SETTLED_MILLIS && now % 200 < GRAIN_MILLIS) {
          long since = now - lock.heldForMillis();
          Client holder = clients.get(Integer.parseInt(lock.holder().owner()));
          boolean settled = since > start + SETTLED_MILLIS;
          assertTrue(
              !settled || hadConnectedClient(holder, since),
              () -> "a disconnected client holds the lock: " + history());
          release();
        }
      }
    }

    /** Whether the holder, or another attempt with its key, was connected at the grant. */
    private boolean hadConnectedClient(Client holder, long since) {
      String key = holder.key();
      return holder.holder() instanceof LeaseSource.ExistingLease
          || clients.stream()
              .filter(one -> one.equals(holder) || key != null && key.equals(one.key()))
              .anyMatch(one -> one.wasConnected(since));
    }
  }
}
