package io.lockstep.cli.backup;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.lockstep.cli.common.CommandException;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of one schedule of one cluster in a folder. A period has one file name, {@code
 * lockstep-SCHEDULE-CLUSTER-PERIOD.backup}. A hidden receipt beside each backup proves that a
 * scheduler has written it; no other file is replaced or deleted.
 */
final class BackupFolder {
  private static final DateTimeFormatter PERIOD =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
  private static final int RECEIPT_BYTES_MAX = 4_096;

  /** The end of a backup contains the SHA-256 of the rest. */
  private static final int END_BYTES = 52;

  /** Writes the bytes of a backup, and returns its revision. */
  interface Source {
    long writeTo(BackupCheck.Sink out) throws IOException, InterruptedException;
  }

  /**
   * Describes a backup that a scheduler has written.
   *
   * @param sequence orders the backups of the folder, whatever the clock did
   * @param end the last bytes of the file, in hexadecimal
   * @param isComplete whether the upload command, if there is one, has succeeded
   */
  record Receipt(
      Instant period, Instant time, long sequence, long revision, String end, boolean isComplete) {
    private Json toJson() {
      return Json.object()
          .put("period_ms", period.toEpochMilli())
          .put("time_ms", time.toEpochMilli())
          .put("sequence", sequence)
          .put("revision", revision)
          .put("end", end)
          .put("complete", isComplete);
    }

    private static Receipt of(Json json) {
      return new Receipt(
          Instant.ofEpochMilli(json.number("period_ms")),
          Instant.ofEpochMilli(json.number("time_ms")),
          json.number("sequence"),
          json.number("revision"),
          json.text("end"),
          json.flag("complete"));
    }
  }

  private final Path directory;
  private final String prefix;

  BackupFolder(Path directory, String schedule, String cluster) {
    this.directory = directory;
    this.prefix = "lockstep-" + schedule + "-" + cluster + "-";
  }

  String nameOf(Instant period) {
    return prefix + PERIOD.format(period) + ".backup";
  }

  private Path fileOf(Instant period) {
    return directory.resolve(nameOf(period));
  }

  private Path receiptFileOf(Instant period) {
    return directory.resolve("." + nameOf(period) + ".json");
  }

  /** Creates the folder if it is missing, and deletes what a killed scheduler has left. */
  void prepare() throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
    for (Path partial : hiddenFiles("\\d+\\.partial")) {
      Files.deleteIfExists(partial);
    }
  }

  /** The receipt of a period, whose file may be gone; null if there is none. */
  @Nullable Receipt receiptOf(Instant period) throws IOException {
    Path file = receiptFileOf(period);
    return Files.isRegularFile(file, NOFOLLOW_LINKS) ? read(file) : null;
  }

  /** Whether the file of a receipt is there, and its checksums are right. */
  boolean isIntact(Receipt receipt) throws IOException {
    if (!isPresent(receipt)) {
      return false;
    }
    try (InputStream in = Files.newInputStream(fileOf(receipt.period()))) {
      new BackupCheck(in, bytes -> {}, nameOf(receipt.period())).run();
      return true;
    } catch (CommandException damaged) {
      return false;
    }
  }

  /** Writes the backup of a period with mode 600. It gets its name when it is on the disk. */
  Receipt write(Instant period, Instant time, Source source)
      throws IOException, InterruptedException {
    Path file = fileOf(period);
    Receipt earlier = receiptOf(period);
    if (Files.exists(file, NOFOLLOW_LINKS) && (earlier == null || !isPresent(earlier))) {
      throw CommandException.refused(
          nameOf(period) + " is in the way, and is not as a scheduler wrote it: move it away");
    }
    long sequence = receipts().stream().mapToLong(Receipt::sequence).max().orElse(0) + 1;
    Path partial = newPartial();
    try {
      long revision;
      try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
        revision = source.writeTo(Channels.newOutputStream(channel)::write);
        channel.force(true);
      }
      Receipt receipt = new Receipt(period, time, sequence, revision, endOf(partial), false);
      // In this order, a crash never leaves a backup without its receipt.
      Files.deleteIfExists(file);
      store(receipt);
      rename(partial, file);
      return receipt;
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  /** Notes that the backup needs no further upload. */
  void complete(Receipt of) throws IOException {
    store(new Receipt(of.period(), of.time(), of.sequence(), of.revision(), of.end(), true));
  }

  /**
   * Deletes the backups that no rule keeps, but not the newest intact one, and not that of the
   * period {@code current}.
   */
  void prune(Retention retention, Instant current) throws IOException {
    List<Receipt> receipts = receipts();
    Collections.reverse(receipts);
    List<Receipt> present = new ArrayList<>();
    for (Receipt receipt : receipts) {
      if (isPresent(receipt)) {
        present.add(receipt);
      } else if (!receipt.period().equals(current) && !receipt.equals(receipts.get(0))) {
        // The newest receipt stays, because another scheduler may be about to add its file.
        Files.deleteIfExists(receiptFileOf(receipt.period()));
      }
    }
    BitSet kept = retention.kept(present.stream().map(Receipt::period).toList());
    boolean keepsIntact = kept.cardinality() == present.size();
    for (int i = 0; i < present.size(); i++) {
      Receipt receipt = present.get(i);
      if (!keepsIntact && isIntact(receipt)) {
        keepsIntact = true;
      } else if (keepsIntact && !kept.get(i) && !receipt.period().equals(current)) {
        delete(receipt);
      }
    }
  }

  /**
   * Deletes the backups that were claimed before {@code time}, and the parts of unfinished ones.
   */
  void deleteBefore(Instant time) throws IOException {
    prepare();
    for (Receipt receipt : receipts()) {
      if (receipt.time().isBefore(time)) {
        if (isPresent(receipt)) {
          Files.delete(fileOf(receipt.period()));
        }
        Files.deleteIfExists(receiptFileOf(receipt.period()));
      }
    }
  }

  void delete(Receipt receipt) throws IOException {
    Files.deleteIfExists(fileOf(receipt.period()));
    Files.deleteIfExists(receiptFileOf(receipt.period()));
  }

  /** The backups whose upload has not succeeded, the oldest first. */
  List<Receipt> incomplete() throws IOException {
    return receipts().stream().filter(receipt -> !receipt.isComplete()).toList();
  }

  private boolean isPresent(Receipt receipt) throws IOException {
    Path file = fileOf(receipt.period());
    return Files.isRegularFile(file, NOFOLLOW_LINKS) && endOf(file).equals(receipt.end());
  }

  private static String endOf(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, NOFOLLOW_LINKS)) {
      channel.position(Math.max(0, channel.size() - END_BYTES));
      return HexFormat.of().formatHex(Channels.newInputStream(channel).readNBytes(END_BYTES));
    }
  }

  /** The oldest comes first. */
  private List<Receipt> receipts() throws IOException {
    List<Receipt> receipts = new ArrayList<>();
    for (Path file : hiddenFiles("\\d{8}T\\d{6}Z\\.backup\\.json")) {
      Receipt receipt = read(file);
      if (receipt != null) {
        receipts.add(receipt);
      }
    }
    receipts.sort(Comparator.comparingLong(Receipt::sequence));
    return receipts;
  }

  private @Nullable Receipt read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      Receipt receipt = Receipt.of(Json.parse(in.readNBytes(RECEIPT_BYTES_MAX)));
      return file.equals(receiptFileOf(receipt.period())) ? receipt : null;
    } catch (IllegalArgumentException | LockstepException noReceipt) {
      return null;
    } catch (AccessDeniedException | NoSuchFileException notOurs) {
      // One run as root must not stop the schedule for ever.
      return null;
    }
  }

  private void store(Receipt receipt) throws IOException {
    Path partial = newPartial();
    try {
      Files.write(
          partial, receipt.toJson().toBytes(), StandardOpenOption.WRITE, StandardOpenOption.SYNC);
      rename(partial, receiptFileOf(receipt.period()));
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  /** Java gives a temporary file the mode 600. */
  private Path newPartial() throws IOException {
    return Files.createTempFile(directory, "." + prefix, ".partial");
  }

  private void rename(Path partial, Path target) throws IOException {
    Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
    try (FileChannel folder = FileChannel.open(directory)) {
      folder.force(true);
    }
  }

  private List<Path> hiddenFiles(String afterPrefix) throws IOException {
    Pattern name = Pattern.compile(Pattern.quote("." + prefix) + afterPrefix);
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> name.matcher(String.valueOf(file.getFileName())).matches())
          .filter(file -> Files.isRegularFile(file, NOFOLLOW_LINKS))
          .toList();
    }
  }
}
