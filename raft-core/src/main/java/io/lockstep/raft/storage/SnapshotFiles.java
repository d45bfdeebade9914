package io.lockstep.raft.storage;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.AbandonedSnapshotException;
import io.lockstep.raft.spi.NoSpaceException;
import io.lockstep.raft.spi.SnapshotSink;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.spi.SnapshotStore;
import io.lockstep.raft.spi.StateSnapshot;
import io.lockstep.raft.spi.UnreadableSnapshotException;
import io.lockstep.raft.storage.SnapshotFileReader.Checks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Stores snapshots in files named by index and term. A file gets its final name by a rename, after
 * it was written, forced, and verified by reading it back. Older snapshots are deleted after that
 * rename is durable.
 *
 * <pre>
 * INDEX-TERM.snapshot       a complete snapshot; the highest index is the newest
 * saving.new                a snapshot of this node's state that is being written
 * receiving.new             a snapshot that is being received
 * INDEX-TERM.received.new   a complete received snapshot that is not installed yet
 * </pre>
 */
public final class SnapshotFiles implements SnapshotStore {
  private static final String UNFINISHED = ".new";
  private static final String SAVING = "saving" + UNFINISHED;
  private static final String RECEIVING = "receiving" + UNFINISHED;
  private static final Pattern WHOLE = Pattern.compile("\\d{19}-\\d{19}\\.snapshot");
  private static final Pattern RECEIVED = Pattern.compile("\\d{19}-\\d{19}\\.received\\.new");

  private final SnapshotDirectory directory;
  private final AtomicReference<@Nullable SnapshotMeta> newest = new AtomicReference<>();

  /**
   * The header of the newest snapshot that had a readable header when the directory was opened. The
   * rest of that file may be damaged.
   */
  private @Nullable SnapshotMeta header;

  private SnapshotFiles(SnapshotDirectory directory) {
    this.directory = directory;
  }

  /**
   * Finds the newest intact snapshot, and deletes older and unfinished ones. A newer damaged file
   * stays for inspection until a newer snapshot is written.
   *
   * @param damaged receives a message about each damaged file
   * @throws UnreadableSnapshotException if the newest snapshot has a later format
   */
  public static SnapshotFiles open(SnapshotDirectory directory, Consumer<String> damaged)
      throws IOException {
    SnapshotFiles files = new SnapshotFiles(directory);
    for (String name : directory.names()) {
      if (name.endsWith(UNFINISHED)) {
        directory.delete(name);
      }
    }
    List<String> whole = files.wholeNames();
    if (!whole.isEmpty()) {
      // The previous run may have ended between the rename and the force.
      directory.forceNames();
    }
    SnapshotMeta meta = files.newestIntact(whole, damaged);
    if (meta != null) {
      files.advance(meta);
    }
    return files;
  }

  /**
   * Opens the snapshot that {@link #open} would find, and changes no file; null if there is none.
   */
  static @Nullable SnapshotSource readNewest(SnapshotDirectory directory) throws IOException {
    SnapshotFiles files = new SnapshotFiles(directory);
    SnapshotMeta meta = files.newestIntact(files.wholeNames(), damaged -> {});
    return meta == null ? null : read(directory, name(meta.last()));
  }

  private List<String> wholeNames() throws IOException {
    return directory.names().stream().filter(WHOLE.asMatchPredicate()).toList();
  }

  private @Nullable SnapshotMeta newestIntact(List<String> whole, Consumer<String> damaged)
      throws IOException {
    for (String name : whole.reversed()) {
      SnapshotMeta meta = metaIfIntact(name, damaged);
      if (meta != null) {
        return meta;
      }
    }
    return null;
  }

  /** Reads the whole file; returns null if it is damaged. */
  private @Nullable SnapshotMeta metaIfIntact(String name, Consumer<String> damaged)
      throws IOException {
    try {
      SnapshotMeta meta = headerOf(name);
      header = header == null ? meta : header;
      verify(name);
      return meta;
    } catch (UnreadableSnapshotException e) {
      if (e.reason() != UnreadableSnapshotException.Reason.DAMAGED) {
        throw e;
      }
      damaged.accept(e.getMessage());
      return null;
    }
  }

  /**
   * Opens any snapshot file, such as a backup. Use the contents only after the whole file was read:
   * the digest is checked at its end.
   */
  public static SnapshotSource read(SnapshotDirectory directory, String name) throws IOException {
    return read(directory.open(name), directory.describe(name));
  }

  /**
   * As {@link #read(SnapshotDirectory, String)}, for an open file. Closing the result closes it.
   */
  public static SnapshotSource read(SnapshotDirectory.ReadableFile file, String path)
      throws IOException {
    return new SnapshotFileReader(file, path, "", Checks.CHECKSUMS_AND_DIGEST);
  }

  /** Whether these first bytes of a file are those of a snapshot, or a part of them. */
  public static boolean beginsLikeSnapshot(byte[] start) {
    byte[] magic = ByteBuffer.allocate(Integer.BYTES).putInt(SnapshotFormat.MAGIC).array();
    int length = Math.min(start.length, magic.length);
    return length > 0 && Arrays.equals(start, 0, length, magic, 0, length);
  }

  /**
   * A file with its final name has passed the check of its digest. In a new JVM, repeating that
   * check would be a large part of a restart.
   */
  private SnapshotFileReader reader(String name) throws IOException {
    return new SnapshotFileReader(
        directory.open(name),
        directory.describe(name),
        "; the file stays for inspection until there is a newer snapshot",
        name.endsWith(UNFINISHED) ? Checks.CHECKSUMS_AND_DIGEST : Checks.CHECKSUMS);
  }

  @Override
  public @Nullable SnapshotMeta newestHeader() {
    return header;
  }

  @Override
  public @Nullable SnapshotMeta newest() {
    return newest.get();
  }

  @Override
  public long newestBytes() throws IOException {
    while (true) {
      SnapshotMeta meta = newest.get();
      long bytes = meta == null ? 0 : directory.size(name(meta.last()));
      // A newer snapshot may have replaced the file.
      if (Objects.equals(meta, newest.get())) {
        return bytes;
      }
    }
  }

  @Override
  public long unfinishedBytes() throws IOException {
    return directory.size(SAVING) + directory.size(RECEIVING);
  }

  @Override
  public void save(SnapshotMeta meta, StateSnapshot state) throws IOException {
    save(meta, state, Forcing.IN_STEPS);
  }

  /** As {@link #save}, but with one force. It is for a directory whose node does not run. */
  public void saveOffline(SnapshotMeta meta, StateSnapshot state) throws IOException {
    save(meta, state, Forcing.AT_ONCE);
  }

  private enum Forcing {
    IN_STEPS,
    AT_ONCE
  }

  private void save(SnapshotMeta meta, StateSnapshot state, Forcing forcing) throws IOException {
    try {
      try (SnapshotFileWriter writer = new SnapshotFileWriter(directory, SAVING, meta)) {
        state.writeTo(writer);
        while (forcing == Forcing.IN_STEPS && writer.hasUnforcedStep()) {
          abandonIfReplaced(meta);
          writer.forceStep();
          writer.pause();
        }
        writer.finish();
      }
      verify(SAVING);
      publish(SAVING, meta);
    } catch (NoSpaceException | AbandonedSnapshotException e) {
      directory.delete(SAVING);
      throw e;
    }
  }

  /** The load of an installed snapshot waits for the thread that saves. */
  private void abandonIfReplaced(SnapshotMeta meta) throws AbandonedSnapshotException {
    SnapshotMeta present = newest.get();
    if (present != null && present.last().index() > meta.last().index()) {
      throw new AbandonedSnapshotException();
    }
  }

  @Override
  public SnapshotSource open() throws IOException {
    while (true) {
      SnapshotMeta meta = Invariant.present(newest.get(), "a snapshot exists");
      try {
        return reader(name(meta.last()));
      } catch (NoSuchFileException e) {
        // A newer snapshot may have replaced this one. If so, open the newer one.
        if (meta.equals(newest.get())) {
          throw e;
        }
      }
    }
  }

  @Override
  public SnapshotSink receive(SnapshotMeta meta) throws IOException {
    return new Receiving(meta);
  }

  @Override
  public void install(SnapshotMeta meta) throws IOException {
    SnapshotMeta present = newest.get();
    Invariant.check(
        present == null || present.last().index() <= meta.last().index(),
        "an installed snapshot is not older than the newest");
    publish(received(meta.last()), meta);
  }

  /** Does nothing. The next {@link #open(SnapshotDirectory, Consumer)} deletes unfinished files. */
  @Override
  public void close() {}

  /** Renames a complete file to its final name durably. */
  private void publish(String unfinished, SnapshotMeta meta) throws IOException {
    directory.rename(unfinished, name(meta.last()));
    directory.forceNames();
    advance(meta);
  }

  /**
   * Makes {@code meta} the newest snapshot unless there is a newer one, and deletes all older ones.
   */
  private void advance(SnapshotMeta meta) throws IOException {
    SnapshotMeta latest = newest.accumulateAndGet(meta, SnapshotFiles::newer);
    String latestStem = stem(Invariant.present(latest, "a newest snapshot exists").last());
    for (String name : directory.names()) {
      boolean snapshot = WHOLE.matcher(name).matches() || RECEIVED.matcher(name).matches();
      if (snapshot && name.substring(0, latestStem.length()).compareTo(latestStem) < 0) {
        directory.delete(name);
      }
    }
  }

  private static @Nullable SnapshotMeta newer(
      @Nullable SnapshotMeta present, @Nullable SnapshotMeta other) {
    if (present == null || other == null) {
      return present == null ? other : present;
    }
    return present.last().index() > other.last().index() ? present : other;
  }

  private SnapshotMeta headerOf(String name) throws IOException {
    try (SnapshotFileReader reader = reader(name)) {
      if (!name(reader.meta().last()).equals(name)) {
        throw UnreadableSnapshotException.damaged(
            "the snapshot "
                + directory.describe(name)
                + " does not have the index and term of its name");
      }
      return reader.meta();
    }
  }

  /** Reads and checks the whole file. Must succeed before older snapshots are deleted. */
  private void verify(String name) throws IOException {
    try (SnapshotFileReader reader = reader(name)) {
      reader.verify();
    }
  }

  private static String stem(EntryId last) {
    return String.format(Locale.ROOT, "%019d-%019d", last.index(), last.term());
  }

  private static String name(EntryId last) {
    return stem(last) + ".snapshot";
  }

  private static String received(EntryId last) {
    return stem(last) + ".received" + UNFINISHED;
  }

  /** Needs no pauses: a member that waits for a snapshot takes no part in commits. */
  private final class Receiving implements SnapshotSink {
    private final SnapshotMeta meta;
    private final SnapshotFileWriter writer;
    private boolean done;

    Receiving(SnapshotMeta meta) throws IOException {
      this.meta = meta;
      try {
        this.writer = new SnapshotFileWriter(directory, RECEIVING, meta);
      } catch (NoSpaceException e) {
        directory.delete(RECEIVING);
        throw e;
      }
    }

    @Override
    public void put(Bytes chunk) throws IOException {
      try {
        writer.put(chunk);
        while (writer.hasUnforcedStep()) {
          writer.forceStep();
        }
      } catch (NoSpaceException e) {
        abort();
        throw e;
      }
    }

    @Override
    public void finish() throws IOException {
      try {
        writer.finish();
      } catch (NoSpaceException e) {
        abort();
        throw e;
      }
      verify(RECEIVING);
      directory.rename(RECEIVING, received(meta.last()));
      done = true;
    }

    @Override
    public void abort() throws IOException {
      if (!done) {
        done = true;
        writer.close();
        directory.delete(RECEIVING);
      }
    }
  }
}
