package io.lockstep.system.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.SnowflakeGenerator;
import io.lockstep.ops.node.Curl;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Contract (Restore; Sequences and worker ids): what a shop sees of its ids after a restore. */
@InGroup(Group.FAULTS)
class RestoredIdsIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String INT_MAX = "2147483647";

  private static LocalCluster cluster;
  private static TestNodeProcess node;

  @BeforeAll
  static void restore(@TempDir Path directory) throws Exception {
    Path backup = directory.resolve("backup");
    try (LocalCluster old =
        LocalCluster.started(1, Files.createDirectory(directory.resolve("a")))) {
      node = old.nodes.getFirst();
      post("/v1/ids/reserved:set", "{\"next\":81001,\"max\":" + INT_MAX + "}");
      next("used");
      Http.download(node.uri("/v1/backup"), backup, PATIENCE);
    }
    Path restored = directory.resolve("b");
    Launcher.run(0, "restore", backup.toString(), "--id=n1", "--data=" + restored.resolve("n1"));
    cluster = LocalCluster.started(1, restored);
    node = cluster.nodes.getFirst();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Http.Answer post(String path, String body) {
    return Http.send("POST", node.uri(path), body, PATIENCE);
  }

  private static long next(String sequence) {
    return Long.parseLong(post("/v1/ids/" + sequence + ":next", "").text("first"));
  }

  private static String set(String arguments) throws Exception {
    return set(0, arguments);
  }

  private static String set(int status, String arguments) throws Exception {
    return Launcher.run(
        status, ("id set " + arguments + " --endpoints=" + node.uri("")).split(" "));
  }

  @Test
  void sequenceThatTheBackupLacksGetsItsMaximumAfterItsFirstId() throws Exception {
    next("lacking");
    set("lacking --next 80001 --max " + INT_MAX + " --force");
    assertEquals(80_001, next("lacking"));
  }

  @Test
  void setSaysThatItHasNotUndoneAUsedLeapAndForceUndoesIt() throws Exception {
    long leaped = next("used");
    String said = set("used --next 80001");
    assertTrue(said.contains("already at " + (leaped + 1)), said);
    next("used");
    set("used --next 80001 --force");
    assertEquals(80_001, next("used"), "the leader's block has ended");
  }

  @Test
  void forceEndsTheWaitAtTheBackupsPositionIfThatIsGreater() throws Exception {
    String refusal = set(1, "reserved --next 90001");
    assertTrue(refusal.contains("waits at 81001") && refusal.contains("--force"), refusal);
    assertTrue(set(1, "new --next 1 --max 1000").contains("still refuses ids"));
    String said = set("reserved --next 80001 --force");
    assertTrue(said.contains("continues at 81001"), said);
    assertEquals(81_001, next("reserved"));
  }

  @Test
  void startScriptDoesNotUndoTheLeap() throws Exception {
    set("scripted --next 1000001");
    assertNotEquals(1_000_001, next("scripted"));
  }

  @Test
  void leapedIdsAreExactAsJavaScriptNumbers() {
    assertTrue(next("json") < 1L << 53);
  }

  @Test
  void forceCorrectsADigitTooMany() {
    try (Lockstep client = Lockstep.connect(node.uri("").toString())) {
      client.ids().force("typo", 800_001);
      next("typo");
      assertEquals(80_001, client.ids().force("typo", 80_001).reservedBelow());
    }
    assertEquals(80_001, next("typo"));
  }

  @Test
  void sequenceThatWasUsedOnceHasReservedNoFurtherId() {
    long id = next("customer");
    assertEquals(
        "" + (id + 1), Http.get(node.uri("/v1/ids/customer"), PATIENCE).text("reserved_below"));
  }

  @Test
  void limitOfAWorkerIdWithALongTtlIsNearAndItsRenewalComesBefore() {
    Http.Answer leased = post("/v1/worker-ids/long:lease", "{\"bits\":4,\"ttl\":\"10m\"}");
    Http.Answer renewed = post("/v1/leases/" + leased.text("lease") + ":renew", "");
    for (Http.Answer answer : List.of(leased, renewed)) {
      long ahead = answer.number("max_timestamp_ms") - System.currentTimeMillis();
      assertTrue(ahead <= 31_000 && answer.number("renew_after_ms") < 20_000, answer::toString);
    }
  }

  @Test
  void poolRefusesASecondEpoch(@TempDir Path directory) throws Exception {
    try (LocalCluster fresh = LocalCluster.started(1, directory);
        Lockstep client = Lockstep.connect(fresh.nodes.getFirst().uri("").toString());
        SnowflakeGenerator one =
            client.ids().snowflake("p", Instant.parse("2025-01-01T00:00:00Z"));
        SnowflakeGenerator other =
            client.ids().snowflake("p", Instant.parse("2025-01-01T00:00:01Z"))) {
      one.next();
      LockstepException refusal = assertThrows(LockstepException.class, other::next);
      assertEquals("limit-differs", refusal.code());
      assertTrue(refusal.getMessage().contains("2025-01-01T00:00:00Z"), refusal::getMessage);
    }
  }

  /** That level has no forced command, and its plain one undoes a leap. */
  @Test
  void clusterFromABackupOfTheTenthLevelLowersASequenceOnlyByForce(@TempDir Path directory)
      throws Exception {
    String backup = "src/test/resources/released/tenth/state.backup.gz";
    Path data = directory.resolve("n1");
    Launcher.run(0, "restore", backup, "--id=n1", "--data=" + data);
    try (LocalCluster _ = LocalCluster.started(1, directory)) {
      String set = "/v1/ids/new:set";
      String plain = Curl.administrate(data, "POST", set, "{\"next\":5}");
      assertTrue(plain.contains("\"state\":\"leaped\""), plain);
      String forced = Curl.administrate(data, "POST", set, "{\"next\":5,\"force\":true}");
      assertTrue(forced.contains("\"reserved_below\":\"5\""), forced);
      String again = Curl.administrate(data, "POST", set, "{\"next\":4,\"force\":true}");
      assertTrue(again.contains("level-too-low"), again);
    }
  }
}
