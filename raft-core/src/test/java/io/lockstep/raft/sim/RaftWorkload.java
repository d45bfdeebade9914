package io.lockstep.raft.sim;

import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.node.ProposalCompletion;
import io.lockstep.raft.node.RaftNode;
import io.lockstep.raft.node.ReadCompletion;
import io.lockstep.raft.node.Timing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Clients that propose numbered commands and read, directly at the nodes, and check the answers:
 *
 * <ul>
 *   <li>an applied command is in every later read, always at the same place;
 *   <li>a refused command is in no read, and one with an unknown outcome is applied at most once;
 *   <li>a read includes everything that was answered to any client before the read began;
 *   <li>a state that a node reports as confirmed at a moment includes everything answered before
 *       that moment.
 * </ul>
 */
final class RaftWorkload implements Workload<Long> {
  private static final int FLOOD = 200;

  /** The id of a client that never waits for an answer. */
  private static final int CROWD = -1;

  private final SimCluster<Long> cluster;
  private final Simulation simulation;
  private final RunSettings settings;
  private final Chance chance;

  /**
   * How long a client waits for an answer. Short with lease reads, because clients must keep
   * reading from a disconnected leader to find stale reads.
   */
  private final long timeoutNanos;

  private final Map<Long, Long> acknowledged = new HashMap<>();
  private final Set<Long> refused = new HashSet<>();
  private final List<long[]> answeredUpTo = new ArrayList<>();
  private long lastNumber;
  private long answeredMax;
  private long writesDone;
  private long readsDone;
  private boolean stopped;

  RaftWorkload(SimCluster<Long> cluster) {
    this.cluster = cluster;
    this.simulation = cluster.simulation();
    this.settings = cluster.settings();
    this.chance = Chance.of(settings.seed(), "workload");
    boolean leases = settings.plan().has(Fault.LEASE_READS);
    this.timeoutNanos = leases ? 200_000_000 : 3_000_000_000L;
    cluster.observe(this::observed);
  }

  static SimService<Long> service(SimNode<Long> node) {
    SequenceMachine machine = new SequenceMachine();
    return new SimService<>() {
      @Override
      public SequenceMachine stateMachine() {
        return machine;
      }

      @Override
      public void start(RaftNode<Long> raft) {}
    };
  }

  @Override
  public void start() {
    for (int client = 0; client < settings.clients(); client++) {
      new Client(client).pause();
    }
  }

  @Override
  public void flood(SimNode<Long> node) {
    RaftNode<Long> raft = node.raft();
    if (raft != null) {
      Client crowd = new Client(CROWD);
      crowd.node = node.index();
      for (int i = 0; i < FLOOD; i++) {
        crowd.write(raft, CROWD);
      }
    }
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public long progress() {
    return writesDone;
  }

  @Override
  public long operations() {
    return writesDone + readsDone;
  }

  private final class Client {
    private final int number;

    /** Whether the client only reads. A write at a disconnected leader would block it. */
    private final boolean reader;

    private int node;
    private long call;

    Client(int number) {
      this.number = number;
      reader = settings.plan().has(Fault.LEASE_READS) && number % 2 == 1;
      node = chance.below(settings.machines());
    }

    void pause() {
      simulation.after(chance.delay(settings.clientPauseNanos()), this::next);
    }

    private void next() {
      if (stopped) {
        return;
      }
      if (chance.oneIn(reader ? 2 : 4)) {
        node = chance.below(settings.machines());
      }
      RaftNode<Long> raft = cluster.node(node).raft();
      if (raft == null) {
        node = chance.below(settings.machines());
        pause();
        return;
      }
      long current = ++call;
      // Continue without an answer if the node crashes or does not respond.
      simulation.after(timeoutNanos, () -> giveUp(current));
      if (reader || chance.oneIn(3)) {
        read(raft, current);
      } else {
        write(raft, current);
      }
    }

    private void giveUp(long given) {
      if (given == call) {
        call++;
        pause();
      }
    }

    private void answered(long given, String what, long a, long b) {
      simulation.trace().note(simulation.now(), node, what, a, b);
      if (given == call) {
        call++;
        pause();
      }
    }

    /** Allows for a fast clock of the node, and for rounding of the times. */
    private void checkTiming(Timing timing, long nanos) {
      long sum = timing.queueNanos() + timing.replicateNanos() + timing.applyNanos();
      long limit = nanos + nanos * settings.driftPpmMax() / 1_000_000 + 1_000;
      if (timing.forceNanos() > timing.replicateNanos() || sum > limit) {
        cluster.fail("spans are within the whole", timing + " of " + nanos);
      }
    }

    private void write(RaftNode<Long> raft, long current) {
      long command = ++lastNumber;
      int called = node;
      int padding = chance.oneIn(8) ? chance.below(1_200) : chance.below(40);
      long begun = simulation.now();
      simulation.trace().note(begun, node, "propose", command, number);
      raft.propose(
          SequenceMachine.command(command, padding),
          new ProposalCompletion<>() {
            private boolean done;

            // Marks the call as answered. Returns whether the node's process has ended, in which
            // case the client does not receive the answer.
            private boolean isFromEndedProcess() {
              if (done) {
                cluster.fail("a proposal is answered once", "number " + command);
              }
              done = true;
              return cluster.node(called).raft() != raft;
            }

            @Override
            public void applied(long index, Long result, Timing timing) {
              if (!isFromEndedProcess()) {
                checkTiming(timing, simulation.now() - begun);
                writeApplied(command, index, result);
                answered(current, "applied", command, index);
              }
            }

            @Override
            public void failed(Outcome outcome) {
              if (!isFromEndedProcess()) {
                writeFailed(command, outcome);
                if (outcome instanceof Outcome.NotLeader notLeader && notLeader.leader() != null) {
                  node = cluster.network().indexOf(notLeader.leader());
                }
                answered(current, outcome.getClass().getSimpleName(), command, 0);
              }
            }
          });
    }

    private void read(RaftNode<Long> raft, long current) {
      long floor = answeredMax;
      int called = node;
      raft.read(
          new ReadCompletion() {
            @Override
            public void current(long index) {
              if (cluster.node(called).raft() == raft) {
                readDone(called, floor, index);
                answered(current, "read", index, floor);
              }
            }

            @Override
            public void failed(Outcome outcome) {
              if (cluster.node(called).raft() == raft) {
                answered(current, "no read", floor, 0);
              }
            }
          });
    }
  }

  private void writeApplied(long command, long index, long result) {
    writesDone++;
    check(result == command, "an answer is the command's own", command + " got " + result);
    acknowledged.put(command, index);
    recordSeen(index);
  }

  private void writeFailed(long command, Outcome outcome) {
    switch (outcome) {
      case Outcome.NotLeader notLeader -> refused.add(command);
      case Outcome.Overloaded overloaded -> refused.add(command);
      case Outcome.TooLarge large -> refused.add(command);
      case Outcome.Unknown unknown -> {}
      case Outcome.Committed c -> cluster.fail("committed is no failure", command + " " + c);
      case Outcome.ReadAt r -> cluster.fail("a proposal is not a read", command + " " + r);
    }
  }

  private void readDone(int node, long floor, long index) {
    readsDone++;
    long seen = machine(node).publishedIndex();
    check(seen >= index, "a read is served from its index", "n" + node + " " + seen + " " + index);
    check(
        seen >= floor,
        "a read sees all earlier writes",
        "n" + (node + 1) + " serves at " + seen + ", answered was " + floor);
    recordSeen(seen);
  }

  /** Records that a client has seen the state up to {@code index}. */
  private void recordSeen(long index) {
    if (index > answeredMax) {
      answeredMax = index;
      answeredUpTo.add(new long[] {simulation.now(), index});
    }
  }

  private void observed(SimNode<Long> node, RaftStatus status) {
    if (status.confirmedAtNanos() == RaftStatus.NEVER) {
      return;
    }
    long at = node.clock().trueTimeOf(status.confirmedAtNanos());
    long floor = 0;
    for (int i = answeredUpTo.size() - 1; i >= 0; i--) {
      if (answeredUpTo.get(i)[0] < at) {
        floor = answeredUpTo.get(i)[1];
        break;
      }
    }
    check(
        machine(node.index()).publishedIndex() >= floor,
        "a confirmed index covers all earlier writes",
        node.id() + " confirmed at " + at + " serves less than " + floor);
    long passedNanos = simulation.now() - at;
    long passedMillis =
        (passedNanos + passedNanos / 1_000 * settings.driftPpmMax() / 1_000) / 1_000_000;
    long confirmedMillis = status.confirmedClusterTimeMillis();
    long stamp = cluster.invariants().committedMillis();
    check(
        stamp <= confirmedMillis + passedMillis + 1,
        "a confirmed moment bounds cluster time",
        node.id()
            + " confirmed cluster time "
            + confirmedMillis
            + ", "
            + passedMillis
            + " ms later it is "
            + stamp);
  }

  private SequenceMachine machine(int node) {
    SimService<Long> service = cluster.node(node).service();
    return (SequenceMachine) Objects.requireNonNull(service).stateMachine();
  }

  @Override
  public boolean settled() {
    long index = -1;
    long digest = 0;
    if (!cluster.membershipSettled()) {
      return false;
    }
    for (SimNode<Long> node : cluster.members()) {
      if (!node.alive()) {
        return false;
      }
      SequenceMachine machine = machine(node.index());
      if (index >= 0 && (index != machine.publishedIndex() || digest != machine.digest())) {
        return false;
      }
      index = machine.publishedIndex();
      digest = machine.digest();
    }
    return index >= answeredMax;
  }

  @Override
  public void checkEnd() {
    for (SimNode<Long> node : cluster.members()) {
      Set<Long> seen = new HashSet<>();
      for (long number : machine(node.index()).published()) {
        check(seen.add(number), "a command takes effect once", node.id() + " has twice " + number);
        check(!refused.contains(number), "a refused command has no effect", "number " + number);
      }
      for (Map.Entry<Long, Long> write : acknowledged.entrySet()) {
        check(
            seen.contains(write.getKey()),
            "no acknowledged write is lost",
            node.id() + " misses " + write.getKey() + " of index " + write.getValue());
      }
    }
  }

  private void check(boolean holds, String property, String detail) {
    if (!holds) {
      cluster.fail(property, detail);
    }
  }
}
