package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.TestCertificates;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.raft.tls.TlsSource;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Uses the console while the leader changes, and over TLS. */
class ConsoleDeploymentsTest extends ConsoleTestBase {
  /** Cuts the leader off when only it has the change, and confirms again after each failure. */
  private static void confirmWhileTheLeaderChanges(Trio trio, String verb) {
    trio.restoreLeader();
    long term = trio.leader.raft.status().term();
    long lastIndex = trio.leader.raft.status().lastLog().index();
    // A leader that cannot commit the first entry of its term would soon refuse the change.
    Waiting.until(
        "the leader has committed its log",
        () -> trio.leader.raft.status().commitIndex() >= lastIndex);
    // The node notices only at its next periodic check that the stall of its last term is over.
    Waiting.until("the leader takes writes", () -> !trio.leader.coordinator.commitsNothing());
    trio.network.dropEntries(true);
    page.click(verb);
    Waiting.until(
        "the leader proposes", () -> trio.leader.raft.status().lastLog().index() > lastIndex);
    trio.network.disconnect(trio.leader.id);
    trio.network.dropEntries(false);
    Waiting.until("an election begins", () -> trio.follower.raft.status().term() > term);
    page.await(
        ("{ const button = document.querySelector('dialog:has(.problem) .primary:enabled');"
                + " if (button?.textContent === '%s') button.click();"
                + " !document.querySelector('dialog') }")
            .formatted(verb));
    trio.network.reconnect(trio.leader.id);
  }

  private void assertKey(String value, int version) throws IOException {
    JsonNode key = http.get("/v1/kv/app/mode").json();
    assertEquals(value, key.path("value").asText());
    assertEquals(version, key.path("version").asInt());
  }

  @Test
  void saveAndRevertAtAFollowerApplyOnceWhileTheLeaderChanges() throws IOException {
    try (Trio trio = new Trio()) {
      use(trio.follower);
      long first = put("app/mode", "blue");
      open("keys/app/?key=app/mode");
      page.click("Edit");
      page.fill("textarea", "red");
      confirmWhileTheLeaderChanges(trio, "Save");
      assertKey("red", 2);

      page.go("changes/app/");
      page.click("Revert folder to before revision " + (first + 1));
      page.awaitText("dialog", "changes 1 key");
      confirmWhileTheLeaderChanges(trio, "Revert");
      assertKey("blue", 3);
    }
  }

  @Test
  void transferIsRefusedIfAnotherMemberLeadsMeanwhile() throws IOException {
    try (Trio trio = new Trio()) {
      use(trio.follower);
      HttpTestNode third =
          trio.nodes.stream().filter(n -> n != trio.leader && n != node).findAny().orElseThrow();
      open("");
      page.click("Make leader: " + third.id);
      page.awaitText("dialog", trio.leader.id + " stops leading");
      post("/v1/cluster:transfer-leadership", "{'to':'" + node.id + "'}");
      Waiting.until("the page's node leads", () -> node.raft.status().isLeader());

      page.click("Transfer leadership");

      page.awaitText("dialog", "nothing was done", node.id + " stops leading");
    }
  }

  @Test
  void userWithoutACertificateSignsInOverTlsAndSaves() throws IOException {
    try (HttpTestNode own =
        HttpTestNode.lone(OPTIONS.withTls(TlsSource.of(TestCertificates.PROD.node())))) {
      use(own);
      TestUsers users = new TestUsers(node);
      String boss = users.administrator();
      users.mode(AuthMode.ENFORCE);
      browser.acceptCertificates();
      String url = "https://127.0.0.1:" + node.port();
      page.open(url + "/#/keys");
      page.signIn(boss);
      page.awaitText("#user", "boss");

      page.click("New key");
      page.fill("dialog input", "secure");
      page.awaitText("dialog", "--endpoints " + url);
      page.confirm("Save");

      page.awaitText("[aria-label=Key]", "Changed by boss");
    }
  }

  @Test
  void consoleOfAFollowerWithTlsWorksThroughAChangeOfTheLeader() throws IOException {
    try (Trio trio = new Trio(OPTIONS.withTls(TlsSource.of(TestCertificates.PROD.node())))) {
      use(trio.follower);
      put("app/mode", "blue");
      TestUsers users = new TestUsers(node);
      String boss = users.administrator();
      users.mode(AuthMode.ENFORCE);
      browser.acceptCertificates();
      page.open("https://127.0.0.1:" + node.port() + "/#/keys/app/?key=app/mode");
      page.signIn(boss);
      page.click("Edit");
      page.fill("textarea", "red");

      confirmWhileTheLeaderChanges(trio, "Save");

      page.awaitText("main", "Changed by boss", "+red");
      assertEquals(
          2,
          node.clientWithoutCertificate()
              .get("/v1/kv/app/mode", boss)
              .json()
              .path("version")
              .asInt());
      page.awaitText("#user", "boss");
      page.awaitMatch("#health.good", "All 3 members are up, and n. leads");
    }
  }
}
