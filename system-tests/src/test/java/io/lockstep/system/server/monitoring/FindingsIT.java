package io.lockstep.system.server.monitoring;

import static io.lockstep.http.findings.FindingCode.AUDIT_FAILING;
import static io.lockstep.http.findings.FindingCode.AUTHORITIES_DIFFER;
import static io.lockstep.http.findings.FindingCode.BACKUP_FAILING;
import static io.lockstep.http.findings.FindingCode.BACKUP_OVERDUE;
import static io.lockstep.http.findings.FindingCode.CERTIFICATE_EXPIRED;
import static io.lockstep.http.findings.FindingCode.CERTIFICATE_EXPIRING;
import static io.lockstep.http.findings.FindingCode.CERTIFICATE_UNTRUSTED;
import static io.lockstep.http.findings.FindingCode.CHECK_INCOMPLETE;
import static io.lockstep.http.findings.FindingCode.CLOCK_DIFFERS;
import static io.lockstep.http.findings.FindingCode.DEADLOCK;
import static io.lockstep.http.findings.FindingCode.DISK_NEARLY_FULL;
import static io.lockstep.http.findings.FindingCode.DISK_SLOW;
import static io.lockstep.http.findings.FindingCode.ELECTION_UNSTABLE;
import static io.lockstep.http.findings.FindingCode.EVEN_VOTERS;
import static io.lockstep.http.findings.FindingCode.GRANTS_EXPIRING;
import static io.lockstep.http.findings.FindingCode.GRANT_OVERDUE;
import static io.lockstep.http.findings.FindingCode.HANDSHAKES_WAITING;
import static io.lockstep.http.findings.FindingCode.HEAP_NEARLY_FULL;
import static io.lockstep.http.findings.FindingCode.HISTORY_SHORT;
import static io.lockstep.http.findings.FindingCode.JOB_CONFLICTING;
import static io.lockstep.http.findings.FindingCode.JOB_FAILING;
import static io.lockstep.http.findings.FindingCode.JOB_LATE;
import static io.lockstep.http.findings.FindingCode.JOB_NOT_RECORDED;
import static io.lockstep.http.findings.FindingCode.JOB_OVERRUNNING;
import static io.lockstep.http.findings.FindingCode.LEADER_ZONE_EMPTY;
import static io.lockstep.http.findings.FindingCode.LEVEL_NOT_RAISED;
import static io.lockstep.http.findings.FindingCode.LINK_FULL;
import static io.lockstep.http.findings.FindingCode.MEMBERS_CHANGING;
import static io.lockstep.http.findings.FindingCode.MEMBER_BEHIND;
import static io.lockstep.http.findings.FindingCode.MEMBER_DISCONNECTED;
import static io.lockstep.http.findings.FindingCode.MIGRATION_BLOCKED;
import static io.lockstep.http.findings.FindingCode.NODE_NOT_READY;
import static io.lockstep.http.findings.FindingCode.NO_LEADER;
import static io.lockstep.http.findings.FindingCode.NO_MAJORITY;
import static io.lockstep.http.findings.FindingCode.NO_SPARE_VOTER;
import static io.lockstep.http.findings.FindingCode.OPEN_FILES_LOW;
import static io.lockstep.http.findings.FindingCode.PERMISSIONS_OFF;
import static io.lockstep.http.findings.FindingCode.PORT_WITHOUT_TLS;
import static io.lockstep.http.findings.FindingCode.PREDECESSOR_RUNNING;
import static io.lockstep.http.findings.FindingCode.QUOTA_FULL;
import static io.lockstep.http.findings.FindingCode.QUOTA_NEARLY_FULL;
import static io.lockstep.http.findings.FindingCode.SEQUENCE_EXHAUSTED;
import static io.lockstep.http.findings.FindingCode.SEQUENCE_NEARLY_EXHAUSTED;
import static io.lockstep.http.findings.FindingCode.SEQUENCE_WAITING;
import static io.lockstep.http.findings.FindingCode.SHARDS_UNSERVED;
import static io.lockstep.http.findings.FindingCode.SNAPSHOT_LOADING;
import static io.lockstep.http.findings.FindingCode.STATE_DIVERGED;
import static io.lockstep.http.findings.FindingCode.TEAM_QUOTA;
import static io.lockstep.http.findings.FindingCode.UNKNOWN_PEER;
import static io.lockstep.http.findings.FindingCode.VERSIONS_DIFFER;
import static io.lockstep.http.findings.FindingCode.VOTER_WITHOUT_ZONE;
import static io.lockstep.http.findings.FindingCode.ZONE_HAS_MAJORITY;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestCertificates;
import io.lockstep.frontend.fixture.TestNetwork;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.findings.FindingCode;
import io.lockstep.http.fixture.Browser;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.raft.FullLink;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.PredecessorMember;
import io.lockstep.raft.RaftStatus;
import io.lockstep.service.ArrivingReport;
import io.lockstep.service.AuditHealth;
import io.lockstep.service.Bottlenecks;
import io.lockstep.service.ClientLoad;
import io.lockstep.service.FileShortage;
import io.lockstep.service.LevelSupport;
import io.lockstep.service.MemberReport;
import io.lockstep.service.SnapshotStrain;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Causes each finding on a node, and sees it in {@code lockstep status} and in the console. */
class FindingsIT {
  private static final HttpOptions OPTIONS = HttpOptions.listen("127.0.0.1", 0);
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");
  private static final NodeId N4 = new NodeId("n4");
  private static final String JOB = "Lockstep-Job: true";
  private static final String FAILED = "Lockstep-Result: failure";

  /** Brings a node into a state, and then passes it to the check. */
  interface Cause {
    void run(Consumer<HttpTestNode> check) throws IOException;
  }

  record Scene(String name, Cause cause, Set<FindingCode> codes) {
    Scene(String name, Cause cause, FindingCode... codes) {
      this(name, cause, Set.of(codes));
    }

    @Override
    public String toString() {
      return name;
    }
  }

  static Stream<Scene> scenes() {
    return Stream.of(
        new Scene(
            "cut-off node",
            FindingsIT::cutOffNode,
            NO_LEADER,
            NO_MAJORITY,
            STATE_DIVERGED,
            EVEN_VOTERS,
            PREDECESSOR_RUNNING,
            UNKNOWN_PEER),
        new Scene(
            "sick members",
            FindingsIT::sickMembers,
            DISK_NEARLY_FULL,
            DISK_SLOW,
            LINK_FULL,
            AUDIT_FAILING,
            SNAPSHOT_LOADING,
            HEAP_NEARLY_FULL,
            HANDSHAKES_WAITING,
            OPEN_FILES_LOW),
        new Scene(
            "members that differ",
            FindingsIT::membersThatDiffer,
            CERTIFICATE_EXPIRED,
            CERTIFICATE_EXPIRING,
            CERTIFICATE_UNTRUSTED,
            AUTHORITIES_DIFFER,
            VERSIONS_DIFFER,
            ZONE_HAS_MAJORITY,
            VOTER_WITHOUT_ZONE,
            PERMISSIONS_OFF),
        new Scene("change of members", FindingsIT::changeOfMembers, MEMBERS_CHANGING),
        new Scene(
            "lost and late followers",
            FindingsIT::lostAndLateFollowers,
            NO_SPARE_VOTER,
            MEMBER_DISCONNECTED,
            MEMBER_BEHIND,
            CLOCK_DIFFERS,
            LEADER_ZONE_EMPTY),
        new Scene(
            "held migration",
            check -> oldData(/* holdsLevel= */ true, check),
            MIGRATION_BLOCKED,
            NODE_NOT_READY),
        new Scene(
            "unfinished upgrade",
            check -> oldData(/* holdsLevel= */ false, check),
            LEVEL_NOT_RAISED),
        new Scene("public port", FindingsIT::publicPort, PORT_WITHOUT_TLS),
        new Scene("nearly full state", check -> fullState(90, check), QUOTA_NEARLY_FULL),
        new Scene("short history", FindingsIT::shortHistory, HISTORY_SHORT),
        new Scene("full state", check -> fullState(110, check), QUOTA_FULL),
        new Scene(
            "stuck locks",
            FindingsIT::stuckLocks,
            DEADLOCK,
            GRANT_OVERDUE,
            GRANTS_EXPIRING,
            ELECTION_UNSTABLE),
        new Scene(
            "missed schedules",
            FindingsIT::missedSchedules,
            JOB_LATE,
            JOB_OVERRUNNING,
            JOB_CONFLICTING,
            BACKUP_OVERDUE,
            BACKUP_FAILING),
        new Scene(
            "too many failed jobs",
            FindingsIT::failedJobs,
            JOB_FAILING,
            JOB_NOT_RECORDED,
            CHECK_INCOMPLETE),
        new Scene(
            "used-up objects",
            FindingsIT::usedUpObjects,
            SEQUENCE_EXHAUSTED,
            SEQUENCE_NEARLY_EXHAUSTED,
            TEAM_QUOTA,
            SHARDS_UNSERVED));
  }

  @ParameterizedTest
  @MethodSource("scenes")
  void statusAndTheConsoleShowTheSameFindings(Scene scene, @TempDir Path directory)
      throws IOException {
    try (Browser browser = new Browser(directory)) {
      scene.cause.run(node ->
          new ShownFindings(browser, URI.create("http://127.0.0.1:" + node.port()))
              .assertShown(scene.codes));
    }
  }

  /** Only a restore makes a sequence wait, so {@code RestoreNumbersIT} checks that finding. */
  @Test
  void eachCodeHasAScene() {
    Set<FindingCode> missing = EnumSet.allOf(FindingCode.class);
    scenes().forEach(scene -> missing.removeAll(scene.codes));
    assertEquals(Set.of(SEQUENCE_WAITING), missing);
  }

  private static HttpTestNode cutOff(TestNetwork network, NodeId... members) {
    return new HttpTestNode(N1, List.of(members), network, OPTIONS).startCutOff();
  }

  private static void cutOffNode(Consumer<HttpTestNode> check) {
    TestNetwork network = new TestNetwork();
    try (HttpTestNode node = cutOff(network, N1, N2, N3, N4)) {
      node.diverged = true;
      network.dialFromPredecessor(
          N1,
          new PredecessorMember("10.0.0.7", new NodeId("n7"), "a".repeat(32)),
          PredecessorMember.unidentified("10.0.0.8"));
      check.accept(node);
    }
  }

  private static void sickMembers(Consumer<HttpTestNode> check) {
    try (HttpTestNode node = cutOff(new TestNetwork(), N1, N2, N3)) {
      node.clock.stop(); // The reports must stay recent.
      ArrivingReport slow = new ArrivingReport();
      slow.diskShort = true;
      slow.bottlenecks =
          new Bottlenecks(
              /* forceMillis= */ 1_200,
              List.of(new FullLink(N1, /* bytesPerSecond= */ 4_900_000, /* delayMillis= */ 300)));
      slow.audit = AuditHealth.FAILING;
      slow.strain = SnapshotStrain.LOADING;
      slow.deliver(N2, node.coordinator);
      ArrivingReport crowded = new ArrivingReport();
      crowded.strain = SnapshotStrain.SHORT_OF_MEMORY;
      crowded.clients =
          new ClientLoad(/* connections= */ 900, /* watches= */ 0, /* handshakesWaiting= */ 500);
      crowded.files =
          new FileShortage(
              /* limit= */ 2_000,
              /* limitNeeded= */ 20_972,
              /* connectionsMax= */ 1_000,
              /* connectionsWanted= */ 20_000);
      crowded.deliver(N3, node.coordinator);
      check.accept(node);
    }
  }

  private static void membersThatDiffer(Consumer<HttpTestNode> check) {
    try (HttpTestNode node = cutOff(new TestNetwork(), N1, N2, N3)) {
      ArrivingReport report = new ArrivingReport();
      report.zone = "eu-1";
      report.facesNetwork = true;
      report.version = "1.0.0";
      report.certificate = MemberReport.Certificate.of(TestCertificates.PROD.node());
      report.certificateExpires = Instant.now().minus(Duration.ofDays(1));
      report.deliver(N2, node.coordinator);
      report.version = "1.1.0";
      report.certificate = MemberReport.Certificate.of(new TestCertificates("test").node());
      report.certificateExpires = Instant.now().plus(Duration.ofDays(3));
      report.deliver(N3, node.coordinator);
      check.accept(node);
    }
  }

  private static void changeOfMembers(Consumer<HttpTestNode> check) {
    try (HttpTestNode node = cutOff(new TestNetwork(), N1, N2, N3)) {
      node.status =
          RaftStatus.beforeStart(N1, node.raft.status().membership().joining(List.of(N1, N2)));
      check.accept(node);
    }
  }

  private static void lostAndLateFollowers(Consumer<HttpTestNode> check) throws IOException {
    try (Trio trio = new Trio()) {
      post(trio.leader, "cluster:configure", "{'leader_zone':'moon'}");
      trio.nodes.stream()
          .filter(node -> node != trio.leader && node != trio.follower)
          .forEach(node -> trio.network.disconnect(node.id));
      trio.follower.clock.advance(Duration.ofMinutes(1).toMillis());
      trio.follower.wallMillis = Instant.now().plus(Duration.ofHours(1)).toEpochMilli();
      check.accept(trio.leader);
    }
  }

  private static void oldData(boolean holdsLevel, Consumer<HttpTestNode> check) {
    LevelSupport support = new LevelSupport(/* millis= */ 0, holdsLevel);
    try (HttpTestNode node =
        HttpTestNode.withOldData(N1, List.of(N1), new TestNetwork(), () -> support).start()) {
      check.accept(node);
    }
  }

  private static void publicPort(Consumer<HttpTestNode> check) {
    try (HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("0.0.0.0", 0))) {
      check.accept(node);
    }
  }

  private static void fullState(int percent, Consumer<HttpTestNode> check) throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(OPTIONS)) {
      for (String key : List.of("a", "b", "c", "d")) {
        putLarge(node, key);
      }
      long used = node.coordinator.view().usedBytes();
      post(node, "cluster/limits", "{'quota_bytes':" + used * 100 / percent + "}");
      check.accept(node);
    }
  }

  private static void shortHistory(Consumer<HttpTestNode> check) throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(OPTIONS)) {
      Compaction.setQuota(node, 2 << 20);
      for (int i = 0; i < 10; i++) {
        putLarge(node, "a");
      }
      check.accept(node);
    }
  }

  private static void putLarge(HttpTestNode node, String key) throws IOException {
    assertEquals(2, node.client().put("/v1/kv/" + key, "x".repeat(400_000)).status() / 100);
  }

  private static void stuckLocks(Consumer<HttpTestNode> check) throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(OPTIONS)) {
      String queued = "{'ttl':'1h','keep':true,'queue_ttl':'1h'}";
      JsonNode grant = post(node, "locks/cycle:acquire", queued, "Lockstep-Max-Hold: 20ms");
      post(
          node,
          "locks/cycle:acquire",
          queued,
          "Lockstep-Holding: " + grant.get("lease").asText() + ":" + grant.get("token"));
      for (int i = 0; i < 3; i++) {
        post(node, "locks/expiring:acquire", "{'ttl':'1s','wait':'30s'}");
        post(node, "elections/unstable:campaign", "{'ttl':'1s','wait':'30s'}");
      }
      check.accept(node);
    }
  }

  private static void missedSchedules(Consumer<HttpTestNode> check) throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(OPTIONS)) {
      String daily = "{'ttl':'1h','cron':'0 3 * * *','zone':'UTC'}";
      run(node, "late", daily, "Lockstep-Result: success");
      post(node, "locks/overrunning:acquire", daily);
      String schedule = "backup-schedules/hourly";
      JsonNode token = post(node, schedule + ":claim", "{'every':'1h'}").get("token");
      post(
          node, schedule + ":report", "{'token':" + token + ",'state':'retrying','reason':'full'}");
      node.wallMillis = Instant.now().plus(Duration.ofDays(2)).toEpochMilli();
      for (int i = 0; i < 6; i++) {
        String leapDay = "{'ttl':'1h','cron':'0 %s 29 2 *','zone':'UTC'}".formatted(i % 2);
        run(node, "conflicting", leapDay, "Lockstep-Result: success");
      }
      check.accept(node);
    }
  }

  private static void failedJobs(Consumer<HttpTestNode> check) throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(OPTIONS)) {
      Compaction.setQuota(node, 32 << 20);
      for (int i = 0; i < 120; i++) {
        run(node, "broken" + i, "{'ttl':'1h'}", FAILED);
      }
      check.accept(node);
    }
  }

  private static void usedUpObjects(Consumer<HttpTestNode> check) throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(OPTIONS)) {
      post(node, "ids/orders:set", "{'max':10}");
      post(node, "ids/orders:next?count=10", "");
      post(node, "ids/invoices:set", "{'next':95,'max':100}");
      node.client().put("/v1/quotas/prefixes/team/", "{\"keys\":1}");
      node.client().put("/v1/kv/team/a", "");
      JsonNode joined = post(node, "shards/mail:join", "{'count':2,'worker':'w','ttl':'1h'}");
      node.client().delete("/v1/leases/" + joined.get("lease").asText());
      check.accept(node);
    }
  }

  private static void run(HttpTestNode node, String job, String body, String result)
      throws IOException {
    JsonNode token = post(node, "locks/" + job + ":acquire", body, JOB).get("token");
    post(node, "locks/" + job + ":release", "{'token':" + token + "}", result);
  }

  private static JsonNode post(HttpTestNode node, String path, String body, String... headers)
      throws IOException {
    Response response = node.client().post("/v1/" + path, body.replace('\'', '"'), headers);
    assertEquals(2, response.status() / 100, response.text());
    return response.json();
  }
}
