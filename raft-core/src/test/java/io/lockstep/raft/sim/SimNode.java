package io.lockstep.raft.sim;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.core.RaftCore;
import io.lockstep.raft.journal.SegmentStore;
import io.lockstep.raft.node.Loop;
import io.lockstep.raft.node.NodeListener;
import io.lockstep.raft.node.NodeParts;
import io.lockstep.raft.node.PeerRepairPolicy;
import io.lockstep.raft.node.RaftNode;
import io.lockstep.raft.spi.Heap;
import io.lockstep.raft.spi.LogStore;
import io.lockstep.raft.spi.NoSpaceException;
import io.lockstep.raft.spi.RepairStore;
import io.lockstep.raft.spi.SnapshotSink;
import io.lockstep.raft.spi.SnapshotStore;
import io.lockstep.raft.spi.StateMachine;
import io.lockstep.raft.spi.Transport;
import io.lockstep.raft.storage.SnapshotFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One machine of the cluster: its clock, its disk, and the process that runs on it, if any.
 *
 * @param <R> the state machine's result
 */
public final class SimNode<R> {
  /** A term higher than all terms of the previous cluster. */
  private static final long RESTORED_TERM = 2 << 20;

  private static final long START_RETRY_NANOS = 20_000_000;

  /** Two of three clocks overflow within this time. */
  private static final long OVERFLOW_NANOS_MAX = 8_000_000_000L;

  private final SimCluster<R> cluster;
  private final Simulation simulation;
  private final RunSettings settings;
  private final int index;
  private final NodeId id;
  private final SimClock clock;
  private SimDisk disk;
  private SimDirectory directory;
  private final Chance chance;
  private long lives;
  private boolean retryScheduled;
  private boolean keptDown;
  private @Nullable Life<R> life;
  boolean hasSmallHeap;

  SimNode(SimCluster<R> cluster, int index, NodeId id) {
    this.cluster = cluster;
    this.simulation = cluster.simulation();
    this.settings = cluster.settings();
    this.index = index;
    this.id = id;
    chance = Chance.of(settings.seed(), "node " + index);
    long drift = settings.driftPpmMax();
    long anyZero = chance.nextLong() >> 2;
    Chance overflow = Chance.of(settings.seed(), "overflow " + index);
    long zero = overflow.oneIn(3) ? anyZero : Long.MAX_VALUE - overflow.below(OVERFLOW_NANOS_MAX);
    clock = new SimClock(simulation, zero, chance.between(-drift, drift));
    disk = newDisk();
    directory = SimDirectory.first(cluster.membership().voters(), id);
  }

  /**
   * Prepares a restored data directory with the state of a previous cluster after {@code entries}
   * entries.
   */
  void restore(long entries) {
    try {
      SimProcess process = new SimProcess(index, 0);
      StateMachine<R> machine = cluster.createService(this).stateMachine();
      List<Entry> before = new ArrayList<>();
      for (long i = 1; i <= entries; i++) {
        before.add(new Entry(i, RESTORED_TERM, 0, EntryKind.EMPTY, Bytes.EMPTY));
        machine.apply(before.getLast());
      }
      machine.publish();
      EntryId last = before.getLast().id();
      cluster.invariants().inherited(before);
      disk.hardState(process).save(new HardState(last.term(), null));
      SnapshotMeta meta = new SnapshotMeta(last, 0, cluster.membership());
      SnapshotFiles.open(disk.snapshots(process), this::damaged).save(meta, machine.snapshot());
      cluster.invariants().snapshotStored(index, meta);
      SimLogs.restored(this, disk.segments(process), last);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Replaces the disk by an empty one. The cluster must add the node again. */
  void loseDisk() {
    crash(false);
    directory = directory.replaced();
    disk = newDisk();
    cluster.invariants().diskLost(index);
  }

  /** The storage id of the data directory, as a membership lists it. */
  String storage() {
    return settings.losesDisks() ? directory.storage() : "storage of " + id;
  }

  private SimDisk newDisk() {
    Chance own = Chance.of(settings.seed(), "disk" + index + (lives > 0 ? "/" + lives : ""));
    return new SimDisk(simulation, own, settings.forceNanos());
  }

  /** The parts of a running process. */
  record Life<R>(
      SimProcess process,
      Loops loops,
      Transport transport,
      RaftNode<R> raft,
      SimService<R> service) {}

  /** The threads of one process. */
  record Loops(
      VirtualLoop raft,
      VirtualLoop log,
      VirtualLoop apply,
      VirtualLoop snapshots,
      VirtualLoop service) {}

  public NodeId id() {
    return id;
  }

  public int index() {
    return index;
  }

  public SimClock clock() {
    return clock;
  }

  SimDisk disk() {
    return disk;
  }

  /** The number of starts so far. */
  public long lives() {
    return lives;
  }

  public boolean alive() {
    return life != null;
  }

  /** The node of the running process; null while it is down. */
  public @Nullable RaftNode<R> raft() {
    return life == null ? null : life.raft;
  }

  /** The service of the running process; null while it is down. */
  public @Nullable SimService<R> service() {
    return life == null ? null : life.service;
  }

  /** The transport of the running process; null while it is down. */
  public @Nullable Transport transport() {
    return life == null ? null : life.transport;
  }

  /**
   * The loop for all work that is not on the path of every request; null while the process is down.
   */
  public @Nullable Loop serviceLoop() {
    return life == null ? null : life.loops.service;
  }

  @Nullable Loops loops() {
    return life == null ? null : life.loops;
  }

  /** Sets whether {@link #start} does nothing. */
  void keepDown(boolean down) {
    keptDown = down;
  }

  /** Starts the process unless it is running. If it crashes during its recovery, it stays down. */
  void start() {
    if (life != null || keptDown) {
      return;
    }
    if (settings.losesDisks() && !directory.mayStart(cluster.invariants().membership())) {
      retryStartLater();
      return;
    }
    lives++;
    SimProcess process = new SimProcess(index, lives);
    simulation.trace().note(simulation.now(), index, "start", lives, 0);
    try {
      begin(process);
    } catch (Crash crash) {
      simulation.trace().note(simulation.now(), index, "no start", lives, 0);
    } catch (NoSpaceException e) {
      crash(false);
    } catch (IOException e) {
      if (disk.forcesFail()) {
        crash(false);
      } else {
        cluster.fail("a node recovers after a crash", id + ": " + e);
      }
    } catch (RuntimeException e) {
      cluster.fail("no part of a node throws", id + " at its start: " + stackOf(e));
    }
  }

  /** Tries to start again later, because the cluster has not added the data directory yet. */
  private void retryStartLater() {
    if (!retryScheduled) {
      retryScheduled = true;
      simulation.after(
          START_RETRY_NANOS,
          () -> {
            retryScheduled = false;
            start();
          });
    }
  }

  private void begin(SimProcess process) throws IOException {
    SimTransport end =
        cluster.network().attach(index, process, settings.losesDisks() ? directory.door() : null);
    String joinedAs = settings.losesDisks() ? directory.joinedAs() : null;
    Loops loops = loops(process);
    loops.log.mayBlockWhile(disk::hasLatency);
    loops.snapshots.mayBlockWhile(disk::hasLatency);
    end.snapshotLoop(loops.snapshots);
    dying = process;
    SegmentStore segments = cluster.bug().segments(disk.segments(process));
    RepairStore repairs = cluster.bug().repairs(disk.repairs(process));
    SnapshotStore snapshots =
        SnapshotFiles.open(cluster.bug().snapshotFiles(disk.snapshots(process)), this::damaged);
    NodeListener listener = listener();
    PeerRepairPolicy repairPolicy =
        new PeerRepairPolicy(id, cluster.membership(), joinedAs, snapshots, listener);
    boolean rotten = disk.isRotten();
    LogStore recovered =
        cluster
            .bug()
            .recovered(cluster.logs().open(this, segments, loops.service, repairs, repairPolicy));
    disk.opened();
    cluster
        .invariants()
        .started(
            index,
            disk.hardState(),
            snapshots.newest(),
            entries(recovered),
            rotten,
            disk.isUnsound());
    LogStore store =
        new ObservedStore(recovered, cluster.invariants(), index, () -> disk.hardState().term());
    Transport transport = cluster.bug().transport(end);
    SimService<R> service = cluster.createService(this);
    NodeParts<R> parts =
        new NodeParts<>(
            id,
            cluster.membership(),
            joinedAs,
            settings.raftOptions(index),
            settings.nodeOptions(),
            cluster.bug().core(RaftCore::new),
            cluster.bug().log(store),
            cluster.bug().hardState(disk.hardState(process)),
            new ObservedSnapshots(snapshots, cluster.invariants(), index),
            repairs,
            cluster.bug().commits(disk.commits(process)),
            transport,
            new ObservedMachine<>(
                cluster.bug().stateMachine(service.stateMachine(), index),
                cluster.invariants(),
                index,
                cluster.comparesStates(),
                new Heap(16 << 20, () -> hasSmallHeap)),
            new NodeParts.Loops(loops.raft, loops.log, loops.apply, loops.snapshots),
            clock,
            lives,
            Chance.of(settings.seed(), id + "/" + lives).nextLong(),
            (where, cause) -> fatal(process, where, cause),
            listener);
    RaftNode<R> raft = new RaftNode<>(parts);
    life = new Life<>(process, loops, transport, raft, service);
    transport.start(new Inbox(raft, service));
    raft.start(() -> {});
    service.start(raft);
  }

  private NodeListener listener() {
    return new NodeListener() {
      @Override
      public void damaged(String what) {
        SimNode.this.damaged(what);
      }
    };
  }

  /**
   * Reports damage as a violation unless the disk was corrupted: a crash alone must not leave
   * damage.
   */
  private void damaged(String what) {
    simulation.trace().note(simulation.now(), index, "damaged", lives, 0);
    if (!disk.isUnsound()) {
      cluster.fail("a node recovers after a crash", id + ": " + what);
    }
  }

  private Loops loops(SimProcess process) {
    long task = settings.taskNanos();
    return new Loops(
        new VirtualLoop(
            simulation, clock, process, chance, () -> chance.delay(task), this::observe),
        new VirtualLoop(simulation, clock, process, chance, disk::operationNanos, this::observe),
        new VirtualLoop(
            simulation, clock, process, chance, () -> chance.delay(task * 2), this::observe),
        new VirtualLoop(
            simulation, clock, process, chance, () -> 4 * disk.operationNanos(), this::observe),
        new VirtualLoop(
            simulation, clock, process, chance, () -> chance.delay(task), this::observe));
  }

  private static List<Entry> entries(LogStore log) throws IOException {
    List<Entry> entries = new ArrayList<>();
    long end = log.last().index() + 1;
    for (long next = log.firstIndex(); next < end; next = entries.getLast().index() + 1) {
      entries.addAll(log.read(next, end, 1 << 20));
    }
    return entries;
  }

  private final class Inbox implements Transport.Receiver {
    private final RaftNode<R> raft;
    private final SimService<R> service;

    Inbox(RaftNode<R> raft, SimService<R> service) {
      this.raft = raft;
      this.service = service;
    }

    @Override
    public void onMessage(NodeId from, Message message) {
      raft.receive(from, message);
    }

    @Override
    public void onService(NodeId from, Bytes payload) {
      service.onService(from, payload);
    }

    @Override
    public void onDisconnected(NodeId peer) {
      service.onDisconnected(peer);
    }

    @Override
    public @Nullable SnapshotSink onSnapshot(NodeId from, long term, SnapshotMeta meta)
        throws IOException {
      return raft.acceptSnapshot(term, meta);
    }

    @Override
    public void onSnapshotReceived(NodeId from, long term, SnapshotMeta meta) {
      raft.receiveSnapshot(from, term, meta);
    }

    @Override
    public void onGone(NodeId peer) {
      raft.peerGone(peer);
    }
  }

  private @Nullable RaftStatus seen;

  @SuppressWarnings("ReferenceEquality") // Each turn of the node publishes a new record.
  private void observe() {
    RaftNode<R> raft = raft();
    if (raft == null) {
      return;
    }
    cluster
        .invariants()
        .restarts()
        .observe(index, raft, life != null && life.loops.log.isBlocked());
    RaftStatus status = raft.status();
    if (status != seen) {
      seen = status;
      cluster.invariants().status(index, status, disk.hardState());
      cluster.observed(this, status);
    }
  }

  private @Nullable SimProcess dying;

  /** Ends the process by a kill, or by a power cut of its machine. */
  void crash(boolean powerLost) {
    Life<R> ended = life;
    SimProcess process = ended != null ? ended.process : dying;
    if (process == null || !process.alive()) {
      return;
    }
    simulation.trace().note(simulation.now(), index, powerLost ? "power cut" : "kill", lives, 0);
    process.end();
    life = null;
    cluster.network().detach(index, powerLost);
    if (powerLost) {
      disk.cutPower();
      cluster.invariants().restarts().mayHaveLostWrites(index);
    } else {
      disk.kill();
    }
    if (ended != null) {
      ended.loops.log.abortBlocked();
      ended.loops.snapshots.abortBlocked();
      ended.service.ended();
    }
    cluster.restartLater(this);
  }

  private void fatal(SimProcess process, String where, Throwable cause) {
    if (!process.alive()) {
      return;
    }
    boolean expected = disk.forcesFail() || disk.isRotten();
    if (cause instanceof NoSpaceException || cause instanceof IOException && expected) {
      crash(false);
    } else {
      cluster.fail("no part of a node throws", id + ", " + where + ": " + stackOf(cause));
    }
  }

  private static String stackOf(Throwable cause) {
    StringWriter text = new StringWriter();
    cause.printStackTrace(new PrintWriter(text));
    return text.toString();
  }

  /** Pauses the process until {@code time}. */
  void pauseUntil(long time) {
    if (life != null) {
      life.process.stopUntil(time);
    }
  }
}
