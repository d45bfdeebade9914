package io.lockstep.sim;

import io.lockstep.frontend.watch.WatchHub;
import io.lockstep.kv.KvStateMachine;
import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.raft.Entry;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.ChangeCompletion;
import io.lockstep.raft.node.Loop;
import io.lockstep.raft.node.NodeClock;
import io.lockstep.raft.node.RaftNode;
import io.lockstep.raft.sim.Chance;
import io.lockstep.raft.sim.Fault;
import io.lockstep.raft.sim.RunSettings;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.raft.sim.SimService;
import io.lockstep.raft.spi.ChunkSource;
import io.lockstep.raft.spi.StateHash;
import io.lockstep.raft.spi.StateMachine;
import io.lockstep.raft.spi.StateSnapshot;
import io.lockstep.service.ClientPorts;
import io.lockstep.service.Coordinator;
import io.lockstep.service.CoordinatorOptions;
import io.lockstep.service.CoordinatorParts;
import io.lockstep.service.HostInfo;
import io.lockstep.service.LevelSupport;
import io.lockstep.testing.RecordCopy;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The service of a node from one start to the next stop: the real state machine and coordinator.
 */
final class SystemService implements SimService<AppliedResult>, ServiceProcess {
  private static final long QUOTA_BYTES = 256 << 20;
  private static final long PROGRESS_MILLIS = 300;
  private static final CoordinatorOptions SMALL_QUEUES =
      RecordCopy.of(CoordinatorOptions.DEFAULT)
          .with(CoordinatorOptions::outstandingMax, 512)
          .build();
  private static final long CHANGE_NANOS = 3_000_000_000L;

  private final SimNode<AppliedResult> node;
  private final Witness witness;
  private final Chance nonces;
  private final KvStateMachine machine;
  private final SafetyRules rules;
  private final @Nullable SystemBug bug;
  private final CoordinatorOptions options;
  private final LongUnaryOperator wallClock;
  private final HostInfo host;
  private int publishes;
  private @Nullable WatchHub hub;
  private @Nullable Coordinator coordinator;
  private @Nullable Loop loop;
  private boolean ended;

  SystemService(
      SimNode<AppliedResult> node,
      @Nullable SystemBug bug,
      RunSettings settings,
      Witness witness,
      String zone) {
    this(node, bug, settings, witness, zone, WorldClock.of(settings)::millis);
  }

  /**
   * Creates the service of a machine with a clock of its own.
   *
   * @param wallClock returns the milliseconds that the machine shows at a moment of true time
   */
  SystemService(
      SimNode<AppliedResult> node,
      @Nullable SystemBug bug,
      RunSettings settings,
      Witness witness,
      String zone,
      LongUnaryOperator wallClock) {
    host =
        new HostInfo(
            "", "", () -> -1, () -> null, zone, ClientPorts.NONE, null, () -> LevelSupport.FRESH);
    long seed = settings.seed();
    this.bug = bug;
    rules = SystemBug.rules(bug);
    options = settings.plan().has(Fault.OVERLOAD) ? SMALL_QUEUES : CoordinatorOptions.DEFAULT;
    this.node = node;
    this.wallClock = wallClock;
    this.witness = witness;
    nonces = Chance.of(seed, node.id() + "/nonces/" + node.lives());
    machine = new KvStateMachine(this::published, rules);
  }

  private void published() {
    if (coordinator != null && SystemBug.isNotified(bug, ++publishes)) {
      coordinator.published();
    }
  }

  /** Returns the state machine, wrapped so that the witness checks each applied entry. */
  @Override
  public StateMachine<AppliedResult> stateMachine() {
    return new StateMachine<>() {
      @Override
      public AppliedResult apply(Entry entry) {
        AppliedResult applied = machine.apply(entry);
        witness.applied(node.id(), entry, applied);
        return SystemBug.reported(bug, applied);
      }

      @Override
      public long nextDueMillis() {
        return machine.nextDueMillis();
      }

      @Override
      public long accessIndex() {
        return machine.accessIndex();
      }

      @Override
      public void publish() {
        machine.publish();
      }

      @Override
      public StateSnapshot snapshot() {
        return machine.snapshot();
      }

      @Override
      public StateHash hash() {
        return machine.hash();
      }

      @Override
      public void restore(ChunkSource chunks) throws IOException {
        machine.restore(chunks);
        if (rules instanceof AfterRestore planted) {
          planted.restored();
        }
      }
    };
  }

  @Override
  public void start(RaftNode<AppliedResult> raft) {
    Loop service = Objects.requireNonNull(node.serviceLoop());
    loop = service;
    coordinator =
        new Coordinator(
            new CoordinatorParts(
                node.id(),
                node.lives(),
                SystemBug.handle(bug, raft),
                machine::view,
                Objects.requireNonNull(node.transport()),
                service,
                node.clock(),
                nonces::nextLong,
                () -> wallClock.applyAsLong(node.clock().trueTimeOf(node.clock().nanoTime())),
                QUOTA_BYTES,
                AuthMode.OFF,
                List::of,
                () -> null,
                host,
                SystemBug.idRules(bug)),
            options);
    coordinator.start();
    hub =
        new WatchHub(
            new SimWatchLoop(service, node.clock(), bug),
            PROGRESS_MILLIS,
            coordinator,
            new AtomicInteger());
  }

  /** Changes the membership through any node, as over HTTP. */
  @Override
  public void changeMembership(
      RaftNode<AppliedResult> raft, MembershipChange change, ChangeCompletion completion) {
    onThread(target -> {
      long deadline = target.clock().nanoTime() + CHANGE_NANOS;
      target.changeMembership(change, deadline, completion);
    });
  }

  @Override
  public void onService(NodeId from, Bytes payload) {
    if (coordinator != null) {
      coordinator.onService(from, payload);
    }
  }

  @Override
  public void onDisconnected(NodeId peer) {
    if (coordinator != null) {
      coordinator.onDisconnected(peer);
    }
  }

  @Override
  public void ended() {
    ended = true;
  }

  @Override
  public boolean isOver() {
    return ended;
  }

  /** Returns the true time of the moment that was {@code ageNanos} ago on this node's clock. */
  long trueTimeBefore(long ageNanos) {
    return Math.max(0, node.clock().trueTimeOf(node.clock().nanoTime() - ageNanos));
  }

  WatchHub hub() {
    return Objects.requireNonNull(hub);
  }

  NodeClock clock() {
    return node.clock();
  }

  KvView view() {
    return machine.view();
  }

  @Override
  public void onThread(Consumer<Coordinator> task) {
    if (loop != null && coordinator != null) {
      Coordinator current = coordinator;
      loop.execute(() -> task.accept(current));
    }
  }
}
