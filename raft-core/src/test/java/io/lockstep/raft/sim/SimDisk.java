package io.lockstep.raft.sim;

import io.lockstep.raft.Entry;
import io.lockstep.raft.HardState;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.journal.AppendableSegment;
import io.lockstep.raft.journal.Segment;
import io.lockstep.raft.journal.SegmentStore;
import io.lockstep.raft.spi.CommitStore;
import io.lockstep.raft.spi.HardStateStore;
import io.lockstep.raft.spi.LogSpace;
import io.lockstep.raft.spi.NoSpaceException;
import io.lockstep.raft.spi.PendingRepair;
import io.lockstep.raft.spi.RepairStore;
import io.lockstep.raft.storage.SnapshotDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The disk of one machine. It outlives the processes that use it. {@link #segments} and {@link
 * #hardState} give each process its own access.
 *
 * <p>Operations take no time here. Their duration is drawn before the task of the log loop that
 * executes them ({@link #operationNanos}). Only with a {@link #latency} does each force block its
 * loop. A crash may come before or after each operation.
 */
public final class SimDisk {
  private static final int SECTOR = 512;

  private final Simulation simulation;
  private final Chance chance;
  private final long forceNanos;
  private final Map<Long, SimFile> files = new TreeMap<>();
  private final SimFiles snapshots = new SimFiles();
  private final SimCommitFile commit = new SimCommitFile();
  private HardState hardState = HardState.INITIAL;
  private @Nullable PendingRepair repair;
  private @Nullable SimFile rottenFile;
  private SimFiles.@Nullable Content rottenSnapshot;
  private long slowUntil;
  private long slowNanos;
  private long latencyNanos;
  private long snapshotStepNanos;
  private long capacityBytes = LogSpace.UNLIMITED.freeBytes();
  private boolean full;
  private boolean used;
  private boolean forcesFail;
  private long forces;
  private int untilCrash = -1;
  private @Nullable Runnable crash;

  /**
   * Creates an empty disk.
   *
   * @param forceNanos typical duration of a force
   */
  public SimDisk(Simulation simulation, Chance chance, long forceNanos) {
    this.simulation = simulation;
    this.chance = chance;
    this.forceNanos = forceNanos;
  }

  /** Lets each force take {@code nanos} longer until {@code time}. */
  void slow(long nanos, long time) {
    slowNanos = nanos;
    slowUntil = time;
  }

  /** Lets each further force block its loop for {@code nanos}; 0 ends that. */
  void latency(long nanos) {
    latencyNanos = nanos;
  }

  boolean hasLatency() {
    return latencyNanos > 0 || snapshotStepNanos > 0;
  }

  /** Lets each further MiB of a snapshot block its loop for {@code nanos}; 0 ends that. */
  void snapshotLatency(long nanos) {
    snapshotStepNanos = nanos;
  }

  void awaitSnapshotStep(SimProcess process) {
    if (snapshotStepNanos > 0 && process.alive()) {
      BlockingTask.block(snapshotStepNanos);
    }
  }

  /** Waits for the latency of one force. */
  void awaitForce(SimProcess process) {
    if (latencyNanos > 0 && process.alive()) {
      BlockingTask.block(latencyNanos);
    }
  }

  /** Replaces a small file. That takes a force of the new file, and one of its directory. */
  private void replaceFile(SimProcess process, Runnable effect) throws IOException {
    awaitForce(process);
    awaitForce(process);
    failIfForcesDo();
    operation(process, effect);
  }

  /** Sets whether there is no space for another segment. */
  void full(boolean now) {
    full = now;
  }

  /** Sets the space that the log and the snapshots share. It may be less than they use. */
  void capacity(long bytes) {
    capacityBytes = bytes;
  }

  /** The space that the log and the snapshots use. */
  long usedBytes() {
    return files.values().stream().mapToLong(SimFile::length).sum() + snapshots.usedBytes();
  }

  private long freeBytes() {
    return Math.max(0, capacityBytes - usedBytes());
  }

  void checkRoom(long bytes) throws NoSpaceException {
    if (full || bytes > freeBytes()) {
      throw new NoSpaceException("the simulated disk is full");
    }
  }

  /** Lets every force fail until the process that uses the disk has ended. */
  void failForces() {
    forcesFail = true;
  }

  /**
   * Runs {@code how}, which ends the process, before or after the {@code operations}th operation
   * from now.
   */
  void crashAfter(int operations, Runnable how) {
    untilCrash = operations;
    crash = how;
  }

  boolean forcesFail() {
    return forcesFail;
  }

  /** Records that a process has finished its first start on this disk. */
  void used() {
    used = true;
  }

  boolean wasUsed() {
    return used;
  }

  /** The number of forces so far. */
  public long forces() {
    return forces;
  }

  /** The durable term and vote. */
  public HardState hardState() {
    return hardState;
  }

  /** Records that the process which used the disk has ended. Its writes remain. */
  void kill() {
    forcesFail = false;
    crash = null;
  }

  /** Cuts the power of the machine: any part of the unforced writes may be lost. */
  void cutPower() {
    kill();
    files.values().forEach(file -> file.cutPower(chance));
    snapshots.cutPower(chance);
    commit.cutPower(chance);
  }

  /** Draws the duration of a task of the log loop. */
  long operationNanos() {
    long nanos = chance.delay(forceNanos);
    return simulation.now() < slowUntil ? nanos + chance.delay(slowNanos) : nanos;
  }

  /** Returns access to the segments of the log for {@code process}. */
  SegmentStore segments(SimProcess process) {
    return new Store(process);
  }

  /** Returns access to the directory of snapshots for {@code process}. */
  public SnapshotDirectory snapshots(SimProcess process) {
    return new SimSnapshotDirectory(this, process, snapshots);
  }

  /** Returns access to the term and the vote for {@code process}. */
  HardStateStore hardState(SimProcess process) {
    return new HardStateStore() {
      @Override
      public HardState load() {
        return hardState;
      }

      @Override
      public void save(HardState saved) throws IOException {
        replaceFile(process, () -> hardState = saved);
      }
    };
  }

  /** Returns access to the record of a repair for {@code process}. */
  RepairStore repairs(SimProcess process) {
    return new RepairStore() {
      @Override
      public @Nullable PendingRepair load() {
        return repair;
      }

      @Override
      public void begin(PendingRepair begun) throws IOException {
        replaceFile(process, () -> repair = begun);
      }

      @Override
      public void end() throws IOException {
        awaitForce(process);
        failIfForcesDo();
        operation(process, () -> repair = null);
      }
    };
  }

  /** Returns access to the commit mark for {@code process}. */
  CommitStore commits(SimProcess process) {
    return commit.open(this, process);
  }

  void failIfForcesDo() throws IOException {
    if (forcesFail) {
      throw new IOException("simulated: the force failed");
    }
  }

  /** Whether the disk has damage that no start has found yet, or that is still under repair. */
  boolean isUnsound() {
    return isRotten() || repair != null;
  }

  /** Whether the disk has damage that no start has found yet. */
  boolean isRotten() {
    SimFile file = rottenFile;
    SimFiles.Content content = rottenSnapshot;
    return file != null && files.containsValue(file) || content != null && snapshots.holds(content);
  }

  /**
   * Records that a start has opened the log. It has found the damage to the log, or the damage was
   * in unused space.
   */
  void opened() {
    rottenFile = null;
  }

  /**
   * Alters a bit or a sector of the log, or a snapshot, like silent corruption on a real disk.
   * Returns false, and changes nothing, if there is no data or if a start could not detect the
   * damage.
   */
  boolean rot(Chance chance, Bytes owner) {
    return chance.oneIn(3) ? rotSnapshot(chance) : rotLog(chance, owner);
  }

  private boolean rotSnapshot(Chance chance) {
    List<String> names =
        snapshots.names().stream().filter(name -> name.endsWith(".snapshot")).toList();
    if (names.isEmpty()) {
      return false;
    }
    SimFiles.Content content = Objects.requireNonNull(snapshots.find(names.getLast()));
    byte[] bytes = content.bytes();
    int at = chance.below(bytes.length);
    if (chance.oneIn(3)) {
      content.rot(Arrays.copyOf(bytes, at));
    } else {
      byte[] altered = bytes.clone();
      altered[at] ^= (byte) (1 << chance.below(8));
      content.rot(altered);
    }
    rottenSnapshot = content;
    return true;
  }

  private boolean rotLog(Chance chance, Bytes owner) {
    if (files.isEmpty()) {
      return false;
    }
    List<SimFile> all = List.copyOf(files.values());
    SimFile file = all.get(chance.below(all.size()));
    boolean sector = chance.oneIn(3);
    int at = chance.below(chance.oneIn(4) ? file.length() : Math.min(file.length(), 4_000));
    int from = sector ? at / SECTOR * SECTOR : at;
    byte[] before = file.stable(from, sector ? SECTOR : 1);
    byte[] seen = file.bytes().read(from, before.length);
    byte[] altered = before.clone();
    for (int i = 0; i < altered.length; i++) {
      altered[i] = sector ? 0 : (byte) (altered[i] ^ 1 << chance.below(8));
    }
    List<Entry> whole = SimRot.found(stableCopy().segments(new SimProcess(0, 0)), owner);
    file.rot(from, altered);
    List<Entry> left = SimRot.found(stableCopy().segments(new SimProcess(0, 0)), owner);
    if (whole != null && left != null && !left.equals(whole)) {
      file.rot(from, before);
      file.bytes().write(from, seen);
      return false;
    }
    rottenFile = file;
    return true;
  }

  private SimDisk stableCopy() {
    SimDisk copy = new SimDisk(simulation, chance, forceNanos);
    files.forEach((number, file) -> copy.files.put(number, file.stableCopy()));
    return copy;
  }

  /** Runs {@code effect} unless the process is dead or dies before it. */
  void operation(SimProcess process, Runnable effect) {
    boolean dies = crash != null && untilCrash-- <= 0;
    if (dies && chance.oneIn(2)) {
      die();
    }
    if (!process.alive()) {
      throw new Crash();
    }
    effect.run();
    if (dies) {
      die();
    }
    if (!process.alive()) {
      throw new Crash();
    }
  }

  private void die() {
    Runnable how = crash;
    crash = null;
    if (how != null) {
      how.run();
    }
  }

  private final class Store implements SegmentStore {
    private final SimProcess process;

    Store(SimProcess process) {
      this.process = process;
    }

    @Override
    public long[] list() {
      return files.keySet().stream().mapToLong(Long::longValue).toArray();
    }

    @Override
    public AppendableSegment create(long number, int blockBytes, BooleanSupplier awaited)
        throws IOException {
      checkRoom(blockBytes);
      SimFile file = new SimFile(number, blockBytes);
      operation(process, () -> files.put(number, file));
      return new OpenFile(process, file);
    }

    @Override
    public long freeBytes() {
      return SimDisk.this.freeBytes();
    }

    @Override
    public Segment open(long number) throws IOException {
      SimFile file = files.get(number);
      if (file == null) {
        throw new IOException("no segment " + number);
      }
      return new OpenFile(process, file);
    }

    @Override
    public void delete(long number) {
      operation(process, () -> files.remove(number));
    }

    @Override
    public String describe(long number) {
      return "simulated segment " + number;
    }

    @Override
    public void close() {}
  }

  /** A file that one process has opened. */
  private final class OpenFile implements AppendableSegment {
    private final SimProcess process;
    private final SimFile file;
    private int end;

    OpenFile(SimProcess process, SimFile file) {
      this.process = process;
      this.file = file;
    }

    @Override
    public long number() {
      return file.number;
    }

    @Override
    public long length() {
      return file.length();
    }

    @Override
    public int remaining() {
      return file.length() - end;
    }

    @Override
    public int append(ByteBuffer records) {
      byte[] data = new byte[records.remaining()];
      records.get(data);
      int position = end;
      operation(process, () -> file.write(position, data));
      end += data.length;
      return position;
    }

    @Override
    public int read(long position, ByteBuffer target) {
      int length = (int) Math.min(target.remaining(), file.length() - position);
      if (length <= 0) {
        return 0;
      }
      target.put(file.bytes().read((int) position, length));
      return length;
    }

    @Override
    public void force() throws IOException {
      awaitForce(process);
      forces++;
      if (forcesFail) {
        file.failForce();
      }
      failIfForcesDo();
      operation(process, file::force);
    }

    @Override
    public void rewrite(long from, long toExclusive) throws IOException {
      byte[] data = file.bytes().read((int) from, (int) (toExclusive - from));
      operation(process, () -> file.write((int) from, data));
      force();
    }

    @Override
    public void seal() {}

    @Override
    public void close() {}
  }
}
