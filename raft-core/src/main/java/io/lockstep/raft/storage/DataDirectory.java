package io.lockstep.raft.storage;

import io.lockstep.raft.HardState;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.JoinedCluster;
import io.lockstep.raft.identity.StorageId;
import io.lockstep.raft.storage.DataDirectoryException.Reason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of one node. One process at a time can open the directory.
 *
 * <pre>
 * lock        locked while a process uses the directory
 * format      the format of the directory; written last when the directory is created
 * identity    the node, its storage id and its cluster; replaced at each start
 * joined      the members when this node joined its cluster; a founder has no such file
 * hard-state  term and vote
 * commit      the commit index, and the index of the last change of the access rules
 * repair      exists until the leader has sent lost log entries again
 * diverged    exists if this node's state has diverged from the majority's
 * secret      the private keys of this node; readable only by the file's owner
 * reserve     blocks that are freed when the disk is full
 * log/        the segments of the log
 * snapshots/  the newest snapshot
 * </pre>
 */
public final class DataDirectory implements AutoCloseable {
  private static final String FORMAT = "lockstep data directory, format 1\n";
  private static final List<String> OWN_NAMES =
      List.of(
          "lock",
          "identity",
          "joined",
          "hard-state",
          CommitFile.NAME,
          "reserve",
          "log",
          "snapshots",
          "repair",
          "diverged",
          "secret",
          "level-support",
          "lost+found");
  private static final String UNFINISHED = ".new";

  private final Path root;
  private final Disk disk;
  private final DataDirectoryLock lock;
  private final Path format;
  private final IdentityFile identityFile;
  private final HardStateFile hardState;
  private final JoinedFile joined;
  private final RepairFile repair;
  private final DivergenceFile divergence;
  private final SecretFile secret;
  private final CommitFile commit;
  private Identity identity;

  private DataDirectory(
      Path root, NodeId node, Supplier<StorageId> newStorage, Disk disk, DataDirectoryLock lock)
      throws IOException {
    this.root = root;
    this.disk = disk;
    this.lock = lock;
    this.format = root.resolve("format");
    ReserveFile reserve = new ReserveFile(root, disk);
    this.identityFile = identityFile(root, disk, reserve);
    this.hardState = hardStateFile(root, disk, reserve);
    this.joined = joinedFile(root, disk, reserve);
    this.repair = new RepairFile(new CheckedFile(root, "repair", "repair", disk, reserve));
    this.divergence =
        new DivergenceFile(new CheckedFile(root, "diverged", "divergence", disk, reserve));
    this.secret = new SecretFile(new CheckedFile(root, "secret", "secret", disk, reserve));
    if (!Files.exists(format)) {
      initialize(Identity.empty(node, newStorage.get()));
    }
    this.identity = start(node);
    this.commit = new CommitFile(root, disk, identity);
    commit.carryOver();
  }

  /**
   * Locks and checks a data directory, and durably increments its start counter. Creates the
   * directory if it is missing or empty.
   *
   * @param newStorage generates the random storage id of a new directory
   * @throws DataDirectoryException if the node must not start with this directory
   */
  public static DataDirectory open(
      Path root, NodeId node, Supplier<StorageId> newStorage, Disk disk) throws IOException {
    createDirectory(root.toAbsolutePath(), disk);
    DataDirectoryLock lock = DataDirectoryLock.acquire(root, disk);
    try {
      return new DataDirectory(root, node, newStorage, disk, lock);
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  static IdentityFile identityFile(Path root, Disk disk, ReserveFile reserve) {
    return new IdentityFile(new CheckedFile(root, "identity", "identity", disk, reserve));
  }

  static JoinedFile joinedFile(Path root, Disk disk, ReserveFile reserve) {
    return new JoinedFile(new CheckedFile(root, "joined", "joined", disk, reserve));
  }

  static HardStateFile hardStateFile(Path root, Disk disk, ReserveFile reserve) {
    return new HardStateFile(new CheckedFile(root, "hard-state", "hard state", disk, reserve));
  }

  /**
   * Creates the files of a new directory. The format file is written last: if it is missing after a
   * crash, the next start creates the files again.
   */
  private void initialize(Identity empty) throws IOException {
    checkUnused(root, identityFile);
    createDirectory(log().toAbsolutePath(), disk);
    identityFile.save(empty);
    hardState.save(HardState.INITIAL);
    Path next = root.resolve(format.getFileName() + UNFINISHED);
    disk.writeForced(next, FORMAT.getBytes(StandardCharsets.US_ASCII));
    disk.rename(next, format);
    disk.forceDirectory(root);
  }

  static void checkUnused(Path root, IdentityFile identityFile) throws IOException {
    Path log = root.resolve("log");
    for (String name : names(root)) {
      if (!OWN_NAMES.contains(name) && !name.endsWith(UNFINISHED)) {
        throw new DataDirectoryException(
            Reason.FOREIGN,
            root,
            "neither empty nor a data directory of Lockstep: it contains " + name);
      }
    }
    boolean started = identityFile.exists() && identityFile.load().startNumber() > 0;
    if (started || Files.isDirectory(log) && !names(log).isEmpty()) {
      throw new DataDirectoryException(
          Reason.DAMAGED, root.resolve("format"), "missing in a directory that was in use");
    }
  }

  /** Checks a directory that has a format file, and returns its identity. Writes nothing. */
  static Identity checkUsed(
      Path root, NodeId node, IdentityFile identityFile, HardStateFile hardState)
      throws IOException {
    Path format = root.resolve("format");
    Path log = root.resolve("log");
    if (!Files.readString(format, StandardCharsets.ISO_8859_1).equals(FORMAT)) {
      throw new DataDirectoryException(
          Reason.FOREIGN, format, "this program does not know the format of the directory");
    }
    Identity found = identityFile.load();
    if (!found.node().equals(node)) {
      throw new DataDirectoryException(
          Reason.FOREIGN, root, "the data directory of " + found.node() + ", not of " + node);
    }
    hardState.load();
    if (!Files.isDirectory(log)) {
      throw new DataDirectoryException(Reason.DAMAGED, log, "the log is missing");
    }
    return found;
  }

  private Identity start(NodeId node) throws IOException {
    Identity found = checkUsed(root, node, identityFile, hardState);
    createDirectory(snapshots().toAbsolutePath(), disk);
    Identity started = found.nextRun();
    identityFile.save(started);
    return started;
  }

  /** The node's identity, with the number of this start. */
  public Identity identity() {
    return identity;
  }

  /** Records durably that this node is a founder of its cluster. */
  public void join(Identity founder) throws IOException {
    // An earlier attempt to join a cluster may have left a "joined" file. If it stayed, the node
    // would wait for the log of that cluster.
    joined.clear();
    become(founder);
  }

  /**
   * Records durably that this node joined an existing cluster.
   *
   * @param cluster the members at that time
   */
  public void join(Identity member, JoinedCluster cluster) throws IOException {
    joined.save(cluster);
    become(member);
  }

  private void become(Identity member) throws IOException {
    if (!member.node().equals(identity.node())
        || !member.storage().equals(identity.storage())
        || member.startNumber() != identity.startNumber()) {
      throw new IllegalArgumentException("identity is from another directory or run: " + member);
    }
    identityFile.save(member);
    identity = member;
  }

  /** The cluster that this node joined; null if the node is a founder or has no cluster yet. */
  public @Nullable JoinedCluster joined() throws IOException {
    return identity.hasCluster() ? joined.load() : null;
  }

  public HardStateFile hardState() {
    return hardState;
  }

  public CommitFile commit() {
    return commit;
  }

  public RepairFile repair() {
    return repair;
  }

  public DivergenceFile divergence() {
    return divergence;
  }

  public SecretFile secret() {
    return secret;
  }

  public Path log() {
    return root.resolve("log");
  }

  public Path snapshots() {
    return root.resolve("snapshots");
  }

  /** Lets another process open the directory. */
  @Override
  public void close() throws IOException {
    try {
      commit.close();
    } finally {
      lock.close();
    }
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> children = Files.list(directory)) {
      return children.map(child -> child.getFileName().toString()).sorted().toList();
    }
  }

  /** Creates a directory and its parents durably. */
  private static void createDirectory(Path directory, Disk disk) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    @Nullable Path parent = directory.getParent();
    if (parent != null) {
      createDirectory(parent, disk);
    }
    try {
      Files.createDirectory(directory);
    } catch (FileAlreadyExistsException e) {
      // Another node may have just created a common parent.
      if (!Files.isDirectory(directory)) {
        throw new DataDirectoryException(Reason.FOREIGN, directory, "not a directory");
      }
    }
    if (parent != null) {
      disk.forceDirectory(parent);
    }
  }
}
