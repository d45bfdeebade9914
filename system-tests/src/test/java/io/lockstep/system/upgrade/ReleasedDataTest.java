package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.kv.command.Level;
import io.lockstep.ops.config.Address;
import io.lockstep.ops.config.ClientRules;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.ops.config.NodeConfig.Timing;
import io.lockstep.ops.config.ZooKeeperPort;
import io.lockstep.ops.node.BackupReader;
import io.lockstep.ops.node.NewCluster;
import io.lockstep.ops.node.NodeProcess;
import io.lockstep.ops.stall.FailOnStall;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.peer.PeerAddress;
import io.lockstep.raft.peer.Ports;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import io.lockstep.zookeeper.session.SessionTimeouts;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * This version opens data of each release, and returns the same responses, also after the level is
 * raised. {@link ReleasedDataMain} created the files; the README next to them describes how.
 */
@Execution(ExecutionMode.CONCURRENT)
@ExtendWith(FailOnStall.class)
@InGroup(Group.UPGRADE)
class ReleasedDataTest {
  static final NodeId N1 = new NodeId("n1");
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String BACKUP = "state.backup";

  static final List<String> DATA =
      List.of("chronicle-stopped", "chronicle-killed", "file-stopped", "file-killed", BACKUP);

  @TempDir private Path directory;

  @ParameterizedTest
  @FieldSource("DATA")
  void dataOfTheFirstReleaseGivesTheSameResponses(String name) throws Exception {
    NodeConfig config = unpack(Release.FIRST, name);
    String recorded = Release.FIRST.read(name + ".txt");
    run(
        config,
        client -> {
          assertLevel(Level.FIRST, client);
          assertSameResponses(client, recorded);
          client.post("/v1/cluster:upgrade", "");
          assertLevel(Level.NEWEST, client);
          assertSameResponses(client, withRaisedLimits(recorded));
        });
  }

  @ParameterizedTest
  @FieldSource("DATA")
  void dataOfTheSecondReleaseWorksAfterTheLevelIsRaised(String name) throws Exception {
    assertWorksAfterTheLevelIsRaised(Release.SECOND, name);
  }

  @ParameterizedTest
  @FieldSource("DATA")
  void dataOfTheThirdReleaseWorksAfterTheLevelIsRaised(String name) throws Exception {
    assertWorksAfterTheLevelIsRaised(Release.THIRD, name);
  }

  @ParameterizedTest
  @FieldSource("DATA")
  void dataOfTheFourthReleaseWorksAfterTheLevelIsRaised(String name) throws Exception {
    assertWorksAfterTheLevelIsRaised(Release.FOURTH, name);
  }

  @ParameterizedTest
  @FieldSource("DATA")
  void dataOfTheFifthReleaseWorksAfterTheLevelIsRaised(String name) throws Exception {
    assertWorksAfterTheLevelIsRaised(Release.FIFTH, name);
  }

  @ParameterizedTest
  @FieldSource("DATA")
  void dataOfTheSixthReleaseWorksAfterTheLevelIsRaised(String name) throws Exception {
    assertWorksAfterTheLevelIsRaised(Release.SIXTH, name);
  }

  @ParameterizedTest
  @FieldSource("DATA")
  void dataOfTheSeventhReleaseWorksAfterTheLevelIsRaised(String name) throws Exception {
    assertWorksAfterTheLevelIsRaised(Release.SEVENTH, name);
  }

  @ParameterizedTest
  @FieldSource("DATA")
  void dataOfTheEighthReleaseWorksAfterTheLevelIsRaised(String name) throws Exception {
    assertWorksAfterTheLevelIsRaised(Release.EIGHTH, name);
  }

  private void assertWorksAfterTheLevelIsRaised(Release release, String name) throws Exception {
    NodeConfig config = unpack(release, name);
    String recorded = withUnbalancedEmptyGroups(release.read(name + ".txt"));
    Credentials credentials = Credentials.of(release, name);
    run(
        config,
        client -> {
          Client administrator = client.with(credentials.administrator());
          assertLevel(release.level, administrator);
          assertSameResponses(administrator, recorded);
          administrator.post("/v1/cluster:upgrade", "");
        });
    run(
        config,
        client -> {
          Client administrator = client.with(credentials.administrator());
          assertLevel(Level.NEWEST, administrator);
          assertSameResponses(administrator, withRaisedLimits(recorded));
          assertLevelStatesWork(release, client, credentials, name.equals(BACKUP));
          // A restore ends all grants.
          assertTeamsWork(client, credentials, !name.equals(BACKUP));
        });
  }

  @ParameterizedTest
  @EnumSource(names = "FIRST", mode = EnumSource.Mode.EXCLUDE)
  void dataWithUsersWorksBeforeTheLevelIsRaised(Release release) throws Exception {
    Credentials credentials = Credentials.of(release, "file-killed");
    run(
        unpack(release, "file-killed"),
        client -> {
          assertLevelStatesWork(release, client, credentials, false);
          assertTeamsWork(client, credentials, true);
          assertLevel(release.level, client.with(credentials.administrator()));
        });
  }

  private static void assertLevelStatesWork(
      Release release, Client client, Credentials credentials, boolean restored) {
    Client administrator = client.with(credentials.administrator());
    for (Team team : credentials.teams()) {
      for (LevelState state : LevelState.of(release, administrator, team)) {
        state.assertWorks();
        if (!restored) {
          state.assertGrantsWork();
        }
      }
    }
    // A restore removes the zone of the leader.
    JsonNode cluster = administrator.expect(200, "GET", "/v1/cluster", "").json();
    boolean hasZone = release.level >= Level.THIRD && !restored;
    assertEquals(hasZone ? ReleasedDataMain.ZONE : "", cluster.path("leader_zone").asText());
  }

  /** The fourth release called a group without workers balanced. */
  private static String withUnbalancedEmptyGroups(String recorded) {
    return recorded.replaceAll("(\"worker_count\":0,[^}]*\"balanced\":)true", "$1false");
  }

  /** The third level raises the limit for values, and the fourth the limit for range deletes. */
  private static String withRaisedLimits(String recorded) {
    return recorded
        .replace("\"value_bytes_max\":524288", "\"value_bytes_max\":1572864")
        .replace("\"keys_of_range_delete_max\":10000,", "\"keys_of_range_delete_max\":1000000,");
  }

  private static void assertTeamsWork(Client client, Credentials credentials, boolean withLocks) {
    client.expect(401, "GET", "/v1/kv/?prefix", "");
    for (Team team : credentials.teams()) {
      team.assertCredentialsWork(client);
      team.assertRemovedCredentialsAreRefused(client);
      team.assertLeasesCanBeRenewed(client);
      if (withLocks) {
        team.assertLocksCanBeRenewed(client);
        team.assertRetryIsReplayed(client);
        team.assertLockPassesToTheWaiter(client);
      }
      team.assertLeaseEndsWithItsKey(client);
    }
  }

  /** Creates a data directory from a zip file or the backup of a release. */
  private NodeConfig unpack(Release release, String name) throws Exception {
    Path data = directory.resolve("n1");
    if (name.equals(BACKUP)) {
      Path backup = directory.resolve("backup");
      try (InputStream in = release.open(name)) {
        Files.copy(in, backup);
      }
      NewCluster.make(data, N1, Journal.CHRONICLE, BackupReader.read(backup), 0);
      return config(data, Journal.CHRONICLE);
    }
    try (InputStream zip = release.open(name + ".zip")) {
      PackedDirectory.unpack(zip, data);
    }
    return config(data, Journal.named(name.substring(0, name.indexOf('-'))));
  }

  private static void run(NodeConfig config, Consumer<Client> requests) throws Exception {
    int zookeeperPort = Objects.requireNonNull(config.clients().zookeeper()).address().port();
    NodeProcess node = NodeProcess.start(config);
    try (Client client = new Client(config.client().port(), zookeeperPort)) {
      requests.accept(client);
    } finally {
      node.stop();
    }
  }

  private static void assertLevel(int level, Client client) {
    assertEquals(level, client.expect(200, "GET", "/v1/cluster", "").json().path("level").asInt());
  }

  private static void assertSameResponses(Client client, String recorded) {
    AtomicReference<List<String>> differences = new AtomicReference<>(List.of("not asked"));
    // Waiters that were connected to the previous process are removed shortly after the start.
    try {
      Awaitility.await()
          .atMost(PATIENCE)
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(250))
          .until(
              () -> {
                differences.set(RecordedReads.differences(client, recorded.lines().toList()));
                return differences.get().isEmpty();
              });
    } catch (ConditionTimeoutException late) {
      assertEquals("", String.join("\n", differences.get()), late.getMessage());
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
