package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.snapshot.EpochOffset;
import io.lockstep.ops.config.Address;
import io.lockstep.ops.config.ClientRules;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.ops.config.NodeConfig.Timing;
import io.lockstep.ops.config.ZooKeeperPort;
import io.lockstep.ops.node.BackupReader;
import io.lockstep.ops.node.NewCluster;
import io.lockstep.ops.node.NodeProcess;
import io.lockstep.ops.node.RecoveredState;
import io.lockstep.ops.stall.FailOnStall;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.peer.PeerAddress;
import io.lockstep.raft.peer.Ports;
import io.lockstep.system.harness.Http;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import io.lockstep.zookeeper.session.SessionTimeouts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This version migrates the data of each release, and returns the same responses, also after the
 * raise to the newest level. {@link ReleasedDataMain} created the files; the README next to them
 * describes how.
 */
@Execution(ExecutionMode.CONCURRENT)
@ExtendWith(FailOnStall.class)
@InGroup(Group.UPGRADE)
class ReleasedDataTest {
  static final NodeId N1 = new NodeId("n1");
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String BACKUP = "state.backup";

  /** A restore takes its first revision from the clock, at this rate. */
  private static final long REVISIONS_PER_MILLI = 1_000;

  private static final List<String> DATA =
      List.of("chronicle-stopped", "chronicle-killed", "file-stopped", "file-killed", BACKUP);

  @TempDir private Path directory;

  static Stream<Arguments> dataOfAllReleases() {
    return Stream.of(Release.values())
        .flatMap(release -> DATA.stream().map(name -> Arguments.of(release, name)));
  }

  @ParameterizedTest
  @MethodSource("dataOfAllReleases")
  void dataIsWholeAfterTheMigrationAndAtTheNewestLevel(Release release, String name)
      throws Exception {
    boolean restored = name.equals(BACKUP);
    NodeConfig config =
        restored ? config(directory.resolve("n1"), Journal.CHRONICLE) : unpack(release, name);
    RecordedData recorded = recorded(release, name);
    RecordedData data = restored ? recorded.restoredAs(restore(recorded)) : recorded;
    run(
        config,
        client -> {
          data.assertWholeAt(Level.OLDEST_SERVED, client);
          data.administrator(client).post("/v1/cluster:upgrade", "");
        });
    run(
        config,
        client -> {
          data.assertWholeAt(Level.NEWEST, client);
          data.assertWorks(client, restored);
          // A restore removes the zone of the leader.
          boolean hasZone = release.level >= Level.THIRD && !restored;
          String zone = data.status(client).path("leader_zone").asText();
          assertEquals(hasZone ? ReleasedDataMain.ZONE : "", zone);
        });
  }

  /** Only a restore writes sequences that have leaped or that wait. */
  @ParameterizedTest
  @EnumSource(from = "TENTH")
  void directoryThatTheReleaseHasRestoredIsWhole(Release release) throws Exception {
    RecordedData data = recorded(release, BACKUP);
    run(
        unpack(release, "chronicle-restored"),
        client -> {
          data.assertWholeAt(Level.OLDEST_SERVED, client);
          data.administrator(client).post("/v1/cluster:upgrade", "");
          data.assertWholeAt(Level.NEWEST, client);
          data.assertWorks(client, /* restored= */ true);
        });
  }

  @ParameterizedTest
  @EnumSource(names = "FIRST", mode = EnumSource.Mode.EXCLUDE)
  void dataWithUsersWorksAtTheOldestServedLevel(Release release) throws Exception {
    RecordedData data = recorded(release, "file-killed");
    run(
        unpack(release, "file-killed"),
        client -> {
          data.assertWorks(client, /* restored= */ false);
          assertEquals(Level.OLDEST_SERVED, data.status(client).get("level").asInt());
        });
  }

  @Test
  void onlyRevisionsAfterTheMigrationOfTheFirstReleaseHaveTimesAndAuthors() throws Exception {
    run(
        unpack(Release.FIRST, "file-killed"),
        client -> {
          Http.Answer old = client.expect(200, "GET", "/v1/kv/b-text", "");
          assertEquals("", old.textOr("time", "") + old.textOr("author", ""), old::toString);

          client.expect(200, "PUT", "/v1/kv/b-text", "new");

          String changes = "/v1/changes/b-text?since=" + old.number("mod_revision");
          Http.Answer change = client.expect(200, "GET", changes, "");
          assertEquals("anonymous", change.text("author"), change::toString);
          Http.Answer key = client.expect(200, "GET", "/v1/kv/b-text", "");
          assertEquals(Instant.parse(change.text("time")), Instant.parse(key.text("time")));
        });
  }

  private static RecordedData recorded(Release release, String name) throws IOException {
    return RecordedData.of(release, Credentials.of(release, name), name);
  }

  /** Creates a data directory from the backup of a release. */
  private NewCluster restore(RecordedData recorded) throws Exception {
    Path backup = directory.resolve("backup");
    try (InputStream in = recorded.release().open(BACKUP)) {
      Files.copy(in, backup);
    }
    Path data = directory.resolve("n1");
    if (recorded.release().level < Level.TENTH) {
      return restore(backup, data, Journal.CHRONICLE);
    }
    // The same time must lead to the same numbers as in the release.
    long wallMillis = recorded.restoredRevision() / REVISIONS_PER_MILLI;
    return NewCluster.make(data, N1, Journal.CHRONICLE, BackupReader.read(backup), wallMillis, 0);
  }

  /** Creates a data directory from a zip file of a release. */
  private NodeConfig unpack(Release release, String name) throws Exception {
    Path data = directory.resolve("n1");
    try (InputStream zip = release.open(name + ".zip")) {
      PackedDirectory.unpack(zip, data);
    }
    return config(data, Journal.named(name.substring(0, name.indexOf('-'))));
  }

  /** Restores a backup as if it were one minute old. */
  static NewCluster restore(Path backup, Path data, Journal journal) throws Exception {
    RecoveredState origin = BackupReader.read(backup);
    long wallMillis = EpochOffset.savedMillis(origin.state()) + 60_000;
    return NewCluster.make(data, N1, journal, origin, wallMillis, 0);
  }

  /** Starts a node in this JVM, and sends the requests when it has migrated its data. */
  static void run(NodeConfig config, Consumer<Client> requests) throws Exception {
    int zookeeperPort = Objects.requireNonNull(config.clients().zookeeper()).address().port();
    NodeProcess node = NodeProcess.start(config);
    try (Client client = new Client(config.client().port(), zookeeperPort)) {
      Awaitility.await("a ready node")
          .atMost(PATIENCE)
          .pollDelay(Duration.ZERO)
          .until(() -> client.send("GET", "/readyz", "").status() == 200);
      requests.accept(client);
    } finally {
      node.stop();
    }
  }

  static NodeConfig config(Path data, Journal journal) {
    PeerAddress peer = PeerAddress.parse("127.0.0.1:" + Ports.free());
    TreeMap<NodeId, PeerAddress> cluster = new TreeMap<>();
    cluster.put(N1, peer);
    return new NodeConfig(
        N1,
        data,
        Address.parse("127.0.0.1:" + Ports.free()),
        peer,
        cluster,
        journal,
        12,
        50_000,
        Timing.LAN,
        64 << 20,
        AuthMode.TRUST_LOOPBACK,
        null,
        URI.create(ReleasedDataMain.CLIENT_URL),
        rulesWithZooKeeper(),
        null,
        null,
        null,
        null,
        null,
        "",
        NodeConfig.STALL_THRESHOLD,
        /* holdsLevel= */ false);
  }

  private static ClientRules rulesWithZooKeeper() {
    ClientRules usual = ClientRules.DEFAULT;
    return new ClientRules(
        usual.origins(),
        usual.connectionsMax(),
        usual.connectionsPerAddressMax(),
        usual.etcdProgressMillis(),
        usual.stopTimeoutMillis(),
        new ZooKeeperPort(
            Address.parse("127.0.0.1:" + Ports.free()),
            new SessionTimeouts(SessionTimeouts.DEFAULT.minMillis(), TeamTree.DAY_MILLIS)),
        null,
        List.of());
  }
}
