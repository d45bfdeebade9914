package io.lockstep.system.upgrade;

import static io.lockstep.system.upgrade.FullClusterMain.RELEASE;
import static io.lockstep.system.upgrade.ReleasedDataTest.N1;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.ops.stall.FailOnStall;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.journal.ReadOnlyJournal;
import io.lockstep.raft.storage.ReadOnlyDirectory;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A node that is killed during the migration completes it at the next start, and has the whole
 * data.
 *
 * <p>A real node is killed before the migration, and again after it. Each case then cuts its log
 * where a kill in between would have ended it, and puts the earlier commit index back.
 */
@ExtendWith(FailOnStall.class)
class KilledMigrationIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int RECORD_HEAD_BYTES = 64;

  /** How much of its entry a step has written. */
  private enum Written {
    NOTHING,
    PART,
    ALL
  }

  enum Kill {
    BEFORE_THE_QUOTA(Command.SetLimits.class, Written.NOTHING),
    INSIDE_THE_QUOTA(Command.SetLimits.class, Written.PART),
    BETWEEN_QUOTA_AND_LEVEL(Command.SetLimits.class, Written.ALL),
    INSIDE_THE_LEVEL(Command.RaiseLevel.class, Written.PART),
    BEFORE_THE_COMMIT_OF_THE_LEVEL(Command.RaiseLevel.class, Written.ALL);

    private final Class<? extends Command> step;
    private final Written written;

    Kill(Class<? extends Command> step, Written written) {
      this.step = step;
      this.written = written;
    }
  }

  @TempDir private static Path shared;
  private static RecordedData migrated;

  @BeforeAll
  static void killBeforeAndAfterTheMigration() throws Exception {
    RecordedData recorded = RecordedData.of(RELEASE, Credentials.of(RELEASE, "full"), "full");
    try (LocalCluster cluster = LocalCluster.of(1, shared)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      FullClusterMain.configure(node);
      try (InputStream zip = RELEASE.open("full.zip")) {
        PackedDirectory.unpack(zip, node.data);
      }
      node.environment("LOCKSTEP_HOLD_LEVEL", "true").start();
      Awaitility.await("the warning of a blocked migration")
          .atMost(PATIENCE)
          .until(node::logText, log -> log.matches("(?s).* WARN [^\n]*hold-level.*"));
      node.kill9();
      Files.copy(node.data.resolve("commit"), shared.resolve("commit"));

      node.environment("LOCKSTEP_HOLD_LEVEL", "false").start().awaitReady(PATIENCE);
      try (Client client = new Client(node.clientPort)) {
        migrated =
            recorded.withQuotaRaisedTo(
                recorded.status(client).requiredAt("/state/quota_bytes").asLong());
      }
      node.kill9();
      PackedDirectory.pack(node.data, shared.resolve("migrated.zip"));
    }
  }

  @ParameterizedTest
  @EnumSource
  void nextStartCompletesTheMigrationWithTheSameQuota(Kill kill, @TempDir Path directory)
      throws Exception {
    Path data = directory.resolve("n1");
    try (InputStream zip = Files.newInputStream(shared.resolve("migrated.zip"))) {
      PackedDirectory.unpack(zip, data);
    }
    Entry step = lastEntryWith(kill.step, data);
    cutLog(data, step, kill.written);
    Files.write(data.resolve("commit"), Files.readAllBytes(shared.resolve("commit")));
    assertEquals(step.index() - (kill.written == Written.ALL ? 0 : 1), lastIndex(data));

    ReleasedDataTest.run(
        ReleasedDataTest.config(data, Journal.FILE),
        client -> {
          migrated.assertWholeAt(Level.OLDEST_SERVED, client);
          migrated.assertWorks(client, /* restored= */ false);
        });
  }

  private static Entry lastEntryWith(Class<? extends Command> type, Path data) throws IOException {
    try (ReadOnlyDirectory directory = ReadOnlyDirectory.open(data, N1);
        ReadOnlyJournal log = ReadOnlyJournal.open(directory)) {
      for (long index = log.last().index(); ; index--) {
        Entry entry = log.read(index, index + 1, Integer.MAX_VALUE).getFirst();
        if (entry.kind() == EntryKind.COMMAND
            && type.isInstance(RequestCodec.decode(entry.payload()).command())) {
          return entry;
        }
      }
    }
  }

  private static long lastIndex(Path data) throws IOException {
    try (ReadOnlyDirectory directory = ReadOnlyDirectory.open(data, N1);
        ReadOnlyJournal log = ReadOnlyJournal.open(directory)) {
      return log.last().index();
    }
  }

  /** Fills the segment that has the entry with zeros, from the end of the written part on. */
  private static void cutLog(Path data, Entry entry, Written written) throws IOException {
    String payload = new String(entry.payload().toArray(), ISO_8859_1);
    List<Path> segments;
    try (Stream<Path> files = Files.walk(data.resolve("log"))) {
      segments = files.filter(Files::isRegularFile).toList();
    }
    for (Path segment : segments) {
      byte[] bytes = Files.readAllBytes(segment);
      int start = new String(bytes, ISO_8859_1).lastIndexOf(payload);
      if (start >= 0) {
        int end =
            switch (written) {
              case NOTHING -> start - RECORD_HEAD_BYTES;
              case PART -> start + payload.length() / 2;
              case ALL -> start + payload.length();
            };
        Arrays.fill(bytes, end, bytes.length, (byte) 0);
        Files.write(segment, bytes);
      }
    }
  }
}
