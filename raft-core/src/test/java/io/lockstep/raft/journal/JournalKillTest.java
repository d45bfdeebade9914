package io.lockstep.raft.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Entry;
import io.lockstep.raft.storage.DataDirectory;
import io.lockstep.raft.storage.Disk;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Kills a real process again and again, and checks that all acknowledged entries survive. */
@Execution(ExecutionMode.CONCURRENT)
@InGroup(Group.FAULTS)
class JournalKillTest {
  /** For a longer run, set {@code -Dlockstep.kill.rounds=1000}. */
  private static final int ROUNDS = Integer.getInteger("lockstep.kill.rounds", 5);

  @TempDir private Path directory;

  /** The expected log according to the output of the killed processes. */
  private static final class ReportedLog {
    long term;
    long forced;
    long cut = Long.MAX_VALUE;

    void update(String line) {
      long value = Long.parseLong(line.substring(line.indexOf(' ') + 1));
      switch (line.substring(0, line.indexOf(' '))) {
        case "term" -> term = value;
        case "cut" -> {
          cut = value;
          forced = Math.min(forced, value - 1);
        }
        case "forced" -> forced = value;
        default -> throw new IllegalStateException(line);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void acknowledgedEntriesSurviveKills(DirectoryDisk.Kind kind)
      throws IOException, InterruptedException {
    Path data = directory.resolve(kind.name());
    long seed = System.nanoTime();
    Random random = new Random(seed);
    List<Entry> before = List.of();
    for (int round = 1; round <= ROUNDS; round++) {
      String context = kind + ", seed " + seed + ", round " + round;
      ReportedLog reported = new ReportedLog();
      reported.forced = before.size();
      appendUntilKilled(data, kind, random, reported);
      before = recoveredAfter(data, kind, before, reported, context);
    }
    assertTrue(before.size() > 100, "entries in all: " + before.size());
  }

  private static void appendUntilKilled(
      Path data, DirectoryDisk.Kind kind, Random random, ReportedLog reported)
      throws IOException, InterruptedException {
    Process process = start(data, kind, random.nextLong());
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
      String line;
      int acknowledged = 0;
      int killAfter = 1 + random.nextInt(200);
      while ((line = output.readLine()) != null) {
        reported.update(line);
        acknowledged += line.startsWith("forced") ? 1 : 0;
        if (acknowledged == killAfter) {
          // Process#destroyForcibly would also close the output that is not read yet.
          process.toHandle().destroyForcibly();
        }
      }
      boolean alive = acknowledged >= killAfter;
      assertTrue(alive, () -> "the process ended by itself: " + errors(data));
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  private static Process start(Path data, DirectoryDisk.Kind kind, long seed) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(argument -> argument.startsWith("--") || argument.startsWith("-Dchronicle"))
        .forEach(command::add);
    // The process runs for a second or two, so the optimizing compiler would not pay off.
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    command.addAll(List.of("-Xmx200m", "-cp", System.getProperty("java.class.path")));
    command.addAll(
        List.of(KilledAppender.class.getName(), data.toString(), kind.name(), Long.toString(seed)));
    return new ProcessBuilder(command).redirectError(errorFile(data).toFile()).start();
  }

  private static Path errorFile(Path data) {
    return data.resolveSibling(data.getFileName() + ".err");
  }

  private static String errors(Path data) {
    try {
      return Files.readString(errorFile(data));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<Entry> recoveredAfter(
      Path path, DirectoryDisk.Kind kind, List<Entry> before, ReportedLog reported, String context)
      throws IOException {
    try (DataDirectory data = KilledAppender.openData(path)) {
      assertEquals(reported.term, data.hardState().load().term(), context);
      List<Entry> found =
          new JournalFixture(new DirectoryDisk(data.log(), kind, Disk.LOCAL)).recovered();
      assertTrue(
          found.size() >= reported.forced,
          () -> context + ": forced " + reported.forced + " entries, found " + found.size());
      for (Entry entry : found) {
        boolean old =
            entry.index() <= before.size() && before.get((int) entry.index() - 1).equals(entry);
        boolean kept = old && (entry.index() < reported.cut || entry.index() > reported.forced);
        boolean written =
            entry.equals(
                JournalFixture.entry(entry.index(), reported.term, entry.payload().length()));
        assertTrue(kept || written, () -> context + ": no process wrote " + entry.id());
      }
      return found;
    }
  }
}
