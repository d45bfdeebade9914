package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.TestCertificates;
import io.lockstep.frontend.fixture.TestNetwork;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.PredecessorMember;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.raft.tls.CertificateAuthority;
import io.lockstep.raft.tls.TlsIdentity;
import io.lockstep.service.ClientPorts;
import io.lockstep.service.HostInfo;
import io.lockstep.service.LevelSupport;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Drives the console's overview and header in a browser. The tests share one cluster. */
class ConsoleOverviewTest extends ConsoleTestBase {
  private static Trio trio;

  @BeforeAll
  static void start() {
    trio = new Trio();
  }

  @AfterAll
  static void stop() {
    if (trio != null) {
      trio.close();
    }
  }

  @BeforeEach
  void useFollower() {
    use(trio.follower);
  }

  @Test
  void overviewShowsMembersAndChartsAndTransfersLeadership() throws IOException {
    open("");
    page.awaitMatch("#health", "All 3 members are up, and n. leads");
    page.awaitAll("[aria-label=Members] td:first-child b", "n1", "n2", "n3");
    page.awaitText("[aria-label=Members]", node.id + " this node", "leader", "0 entries");
    page.await("document.querySelectorAll('.chart canvas').length === 3");
    page.awaitMatch("[aria-label=Quota]", "[0-9] .*B of .* used");

    page.click("Make leader");
    String target = page.text("dialog h2").split(" ", -1)[1];
    page.awaitText("dialog", "stops leading", "lockstep transfer " + target + endpoints());
    page.confirm("Transfer leadership");
    page.awaitText("#health", target + " leads");
  }

  @Test
  void overviewShowsAHintUntilAScheduleHasABackup() throws IOException {
    open("");
    page.awaitText("[aria-label=Backups]", "There is no schedule");
    String schedule = "/v1/backup-schedules/hourly";
    String token = post(schedule + ":claim", "{\"every\":\"1h\"}").path("token").asText();
    String report = "{\"token\":" + token + ",\"state\":";
    post(schedule + ":report", report + "\"retrying\",\"reason\":\"<b>full</b>\"}");
    page.awaitText("[aria-label=Backups]", "hourly", "none yet", "failing", "<b>full</b>");
    post(
        schedule + ":report",
        report + "\"saved\",\"revision\":77,\"time_ms\":0,\"place\":\"a:/b\"}");
    page.awaitText("[aria-label=Backups]", "ago", "77", "a:/b");
  }

  @Test
  void overviewReportsTheReplacedClusterThatAnotherMemberHasNoticed() throws IOException {
    trio.network.dialFromPredecessor(
        trio.leader.id,
        new PredecessorMember("10.0.0.7", new NodeId("n7"), "a".repeat(32)),
        PredecessorMember.unidentified("10.0.0.8"));
    try {
      open("");
      page.awaitText("#health", "has replaced. While both serve, a lock can have two holders");
      page.awaitText(
          "[aria-label='Problems of the cluster']",
          "n7 at 10.0.0.7",
          "sudo systemctl disable --now lockstep@n7",
          "A process at 10.0.0.8");
    } finally {
      trio.network.dialFromPredecessor(trio.leader.id);
    }
    page.awaitText("#health strong", "All 3 members are up");
  }

  @Test
  void overviewWarnsOfCertificateDiskAndQuota() throws IOException {
    CertificateAuthority brief = TestCertificates.PROD.authority().validFor(Duration.ofHours(84));
    TlsIdentity tls = TestCertificates.load(brief.node("n1", "localhost"));
    HostInfo host =
        new HostInfo(
            "1.2.3",
            "",
            () -> 5 << 20,
            () -> tls,
            "eu-1",
            ClientPorts.NONE,
            null,
            () -> LevelSupport.FRESH);
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS, Vertx.vertx(), host)) {
      use(own);
      post("/v1/cluster:configure", "{'leader_zone':'eu-1'}");
      for (String key : List.of("a", "b", "c")) {
        post("/v1/txn", "{'then':[{'put':'%s','value':'%s'}]}".formatted(key, "x".repeat(400_000)));
      }
      long used = http.get("/v1/cluster").json().at("/state/used_bytes").asLong();
      post("/v1/cluster/limits", "{'quota_bytes':" + used * 100 / 95 + "}");
      open("");
      page.awaitText("[aria-label=Members]", "eu-1 preferred", "1.2.3", "5 MiB free", "expires on");
      page.awaitMatch("#health", "uses 9. % of its quota.* problems");
      node.log.room(Room.RESERVE);
      // The node notices the full disk at this write to its log.
      post("/v1/cluster/limits", "{'quota_bytes':'1MiB'}");
      page.awaitText("#health.bad", "of its quota");
      page.awaitText("main", "The disk of n1 is nearly full");
    }
  }

  @Test
  void chartsCountTheRequestsOfClientsAndLeaveWaitsOutOfTheLatency() throws IOException {
    open("");
    String script =
        """
        import('/docs/console/metrics.js').then(({parseRequests, quantile}) => {
          const name = 'lockstep_http_requests_seconds_bucket';
          const lines = (route, status, counts) => ['0.001', '0.005', '+Inf'].map((le, i) =>
            `${name}{route="${route}",status="${status}",le="${le}"} ${counts[i]}\\n`).join('');
          const before = parseRequests(lines('PUT /v1/kv', 200, [5, 5, 5]));
          const after = parseRequests(lines('PUT /v1/kv', 200, [5, 15, 15])
            + lines('GET /readyz', 503, [9, 9, 9])
            + lines('GET /v1/findings', 200, [7, 7, 7])
            + lines('POST /v1/locks/{name}:acquire', 503, [0, 0, 20]));
          const medians = [quantile(0.5, before, after), quantile(0.5, after, after)];
          return JSON.stringify([after.requests, after.failed, ...medians]);
        })
        """;
    assertEquals("[35,20,3,null]", browser.run(script));
  }

  @Test
  void chartsOfAnEmptyClusterHaveWholeSizesAndRoomForTheLastLabel() throws IOException {
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS)) {
      use(own);
      open("usage");
      collectPlots();
      page.go("overview");
      page.await("plots.length === 3 && plots[2].axes[1]._values?.length > 1");
      String sizes = browser.run("plots[2].axes[1]._values.join()");
      assertTrue(sizes.matches("0 B(,[1-9][0-9]* (B|KiB))+"), sizes);
      page.await(
          "plots.every(({ctx, bbox, axes}) => { ctx.font = axes[0].font[0];"
              + " return ctx.canvas.width - bbox.left - bbox.width"
              + " >= ctx.measureText('00:00:00').width / 2; })");
    }
  }

  /** Puts each further chart into the page's array {@code plots}. */
  private static void collectPlots() {
    browser.run(
        "{ const Plot = uPlot; window.plots = [];"
            + " uPlot = function(...all) {"
            + " plots.push(new Plot(...all)); return plots.at(-1); } }");
  }

  @Test
  void verticalAxesHaveRoomForLargeValues() throws IOException {
    open("usage");
    collectPlots();
    page.go("overview");
    page.await("plots.length === 3 && plots.every(plot => plot.width > 0)");
    String script =
        """
        Promise.all([[1, 1e4], [0, 2e9], [2, 2 ** 39]].map(async ([chart, value]) => {
          const plot = plots[chart];
          plot.setData(plot.series.map((_, i) => [i ? value : Date.now() / 1000]));
          await null;
          const {_values: labels, font, gap} = plot.axes[1];
          plot.ctx.font = font[0];
          const widest = Math.max(...labels.map(label => plot.ctx.measureText(label).width));
          return labels.at(-1) + (widest + gap <= plot.bbox.left ? '' : ' is cut off');
        })).then(labels => labels.join('|'))
        """;
    assertEquals("10 s|2,000,000,000/s|512 GiB", browser.run(script));
  }

  @Test
  void overviewShowsNoMemberAsHealthyWhenItsNodeDoesNotAnswer() throws IOException {
    try (Trio own = new Trio()) {
      use(own.follower);
      open("");
      page.awaitText("[aria-label=Members]", "leader", "follower", "0 entries");

      node.closeHttp();

      page.awaitText("[aria-label=Members]", node.id + " this node does not answer");
      page.awaitAll("[aria-label=Members] .badge:not(.bad)", "unknown", "unknown");
      assertEquals(0, page.count("[data-label=Lag]"));
      page.awaitAll(".legend b", "–", "–", "–", "–", "–");
    }
  }

  @Test
  void headerNamesLostMembersAndEachViewWorksWithoutALeader() throws IOException {
    try (Trio own = new Trio()) {
      use(own.follower);
      put("known/a", "x");
      post("/v1/locks/kept:acquire", "{'ttl':'1h','owner':'cron'}");
      open("");
      own.nodes.stream()
          .filter(other -> other != own.leader && other != node)
          .forEach(other -> own.network.disconnect(other.id));
      page.awaitText(
          "#health", "Only 2 of 3 voters are connected. The cluster stops if another one fails.");
      own.network.disconnect(own.leader.id);
      page.awaitMatch(
          "#health",
          "knows no leader, so it cannot serve writes.* This data is \\d+ (s|min).* old");
      page.awaitMatch("main", "bring them back.* lost for good, .*lockstep recover --help");

      assertFits("overview");
      assertEquals(
          "true", browser.run("health.getBoundingClientRect().bottom < " + PHONE_HEIGHT * 0.3));
      open("keys/known/?key=known/a");
      page.awaitText("main", "Changed by anonymous", "created", "kv history known/a --stale");
      page.awaitAll("main button:disabled", "New key", "Revert folder", "Edit", "Delete");
      page.go("locks/kept");
      page.awaitText("[aria-label=Holders]", "cron", "unknown");
      assertShowsWithoutErrors(VIEWS);

      page.go("locks");
      page.awaitText("tbody", "kept");
      node.closeHttp();
      page.awaitText("#health", node.id + " does not answer: this data is");
      page.awaitText("tbody", "kept");
    }
  }

  @Test
  void nodeThatNeverHadALeaderSaysThatTheAgeIsUnknown() {
    List<NodeId> ids = trio.nodes.stream().map(member -> member.id).toList();
    try (HttpTestNode alone = new HttpTestNode(ids.getFirst(), ids, new TestNetwork(), OPTIONS)) {
      page.open(alone.startCutOff(), "");
      page.awaitText("#health", "cannot serve writes", "This data is of unknown age");
      assertShowsWithoutErrors(VIEWS);
    }
  }
}
