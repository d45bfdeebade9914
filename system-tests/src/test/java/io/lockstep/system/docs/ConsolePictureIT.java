package io.lockstep.system.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.http.fixture.Browser;
import io.lockstep.http.fixture.ConsolePage;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Recurring;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sets the scene of the README's picture. {@code -Ddocs.write=true} replaces the picture. */
@InGroup(Group.PACKAGING)
class ConsolePictureIT {
  private static final boolean WRITES = Boolean.getBoolean("docs.write");
  private static final int WIDTH = 1280;

  /** The charts show a minute. */
  private static final int SECONDS = WRITES ? 60 : 2;

  @TempDir Path directory;

  @Test
  void overviewShowsTheMembersLocksAndChangesOfABusyCluster() throws Exception {
    try (LocalCluster cluster = LocalCluster.started(3, directory);
        Browser browser = new Browser(directory)) {
      TestNodeProcess leader = cluster.leader();
      createObjects(leader);
      ConsolePage page = new ConsolePage(browser);
      browser.resize(WIDTH);
      browser.preferColors("light");
      page.open(leader.uri("/").toString());
      Recurring reads =
          Recurring.start(
              "reads",
              self -> {
                Http.get(leader.uri("/v1/kv/app/mode"), Duration.ofSeconds(30));
                self.pause(20);
              });
      try {
        page.await("performance.now() > " + SECONDS * 500);
        page.await("performance.now() > " + SECONDS * 1_000);
        page.awaitText("#health", "All 3 members are up");
        page.awaitText("main", "deploy/payments", "ci-runner-7", "app/mode");
        byte[] picture = browser.screenshot();
        assertEquals(WIDTH, ImageIO.read(new ByteArrayInputStream(picture)).getWidth());
        if (WRITES) {
          Files.write(Path.of("../docs/console.png"), picture);
        }
      } finally {
        reads.end();
      }
      assertEquals(List.of(), browser.takeFaults());
    }
  }

  @Test
  void timelineShowsWaitsHoldsAndTheirEnds() throws Exception {
    try (LocalCluster cluster = LocalCluster.started(1, directory);
        Browser browser = new Browser(directory)) {
      TestNodeProcess node = cluster.leader();
      Instant start = Instant.now();
      contend(node);
      ConsolePage page = new ConsolePage(browser);
      browser.resize(WIDTH);
      browser.preferColors("light");
      page.open(node.uri("/") + "#/locks?prefix=jobs/&since=" + start + "&until=" + Instant.now());
      page.awaitText(".lanes", "/backup");
      assertEquals(1, page.count(".lane .expired"));
      assertEquals(1, page.count(".lane .forced"));
      if (WRITES) {
        var picture = ImageIO.read(new ByteArrayInputStream(browser.screenshot()));
        ImageIO.write(
            picture.getSubimage(0, 0, WIDTH, 450), "png", Path.of("../docs/timeline.png").toFile());
        browser.resize(390);
        Files.write(Path.of("target/timeline-narrow.png"), browser.screenshot());
      }
      assertEquals(List.of(), browser.takeFaults());
    }
  }

  @Test
  void listOfManyJobsHasThoseWithProblemsFirstAndFitsBothWidths() throws Exception {
    try (LocalCluster cluster = LocalCluster.started(1, directory);
        Browser browser = new Browser(directory)) {
      TestNodeProcess node = cluster.leader();
      run(node, "billing/invoices", "24h", "success;".repeat(16) + "failure;".repeat(3));
      run(
          node,
          "backup/orders-db",
          "1h",
          "success;".repeat(8) + "failure;" + "success;".repeat(10) + "stopped");
      run(node, "search/reindex", "1s", "success;".repeat(20));
      run(node, "cache/warm-up", "1h", "success;".repeat(6) + "failure;" + "success;".repeat(13));
      run(node, "mail/digest", "24h", "success;".repeat(12));
      acquire(node, "mail/digest", "1@worker-7d9f8b6c5d-x2x4z", "");
      for (int i = 5; i < 200; i++) {
        run(node, "tenants/%03d/export".formatted(i), "24h", "success");
      }
      ConsolePage page = new ConsolePage(browser);
      browser.preferColors("light");
      for (int width : List.of(390, WIDTH)) {
        browser.resize(width);
        for (String view :
            List.of(
                "jobs/backup/orders-db",
                "locks/backup/orders-db?since=1m",
                "locks?since=1m",
                "jobs")) {
          page.open(node.uri("/") + "#/" + view);
          page.await("document.querySelector('.runs i, .lane i') !== null");
          page.await("document.documentElement.scrollWidth <= " + width);
          page.await(
              "[...document.querySelectorAll('td:has(.runs)')]"
                  + ".every(cell => cell.scrollWidth <= cell.clientWidth)");
          page.await("(document.querySelector('.lanes')?.scrollIntoView(), true)");
          Files.write(
              Path.of("target", view.replaceAll("\\W", "-") + width + ".png"),
              browser.screenshot());
        }
      }
      page.awaitText("main", "200 jobs, 3 with problems");
      page.awaitText("tbody tr:nth-child(3)", "search/reindex", "late");
      assertEquals(List.of(), browser.takeFaults());
    }
  }

  private static void run(TestNodeProcess node, String job, String every, String results) {
    for (String result : Pattern.compile(";").splitAsStream(results).toList()) {
      String owner = "{\"owner\":\"1@worker-7d9f8b6c5d-k%dq7w\"}".formatted(result.charAt(1) % 10);
      String path = "/v1/locks/" + job;
      var grant =
          Http.send(
              "POST", node.uri(path + ":acquire"), owner, Program.BOUND, "Lockstep-Job", every);
      String token = "{\"token\":" + grant.json().get("token") + "}";
      assertEquals(
          200,
          Http.send(
                  "POST",
                  node.uri(path + ":release"),
                  token,
                  Program.BOUND,
                  "Lockstep-Result",
                  result)
              .status());
    }
  }

  /** The first holder dies, the second hangs, and a further client gives up twice. */
  private static void contend(TestNodeProcess node) {
    String path = "/v1/locks/jobs/backup";
    send(node, "POST", path + ":acquire", "{\"ttl\":\"3s\",\"owner\":\"cron@db1\"}");
    acquire(node, "jobs/backup", "cron@db2", ",\"wait\":\"25s\"");
    String hasty = "{\"wait\":\"2s\",\"owner\":\"report@app1\"}";
    acquire(node, "jobs/backup", "cron@db3", ",\"keep\":true");
    assertEquals(
        423, Http.send("POST", node.uri(path + ":acquire"), hasty, Program.BOUND).status());
    send(node, "DELETE", path + "?force&reason=hung", "");
    assertEquals(
        423, Http.send("POST", node.uri(path + ":acquire"), hasty, Program.BOUND).status());
  }

  private static void createObjects(TestNodeProcess node) {
    send(node, "PUT", "/v1/kv/app/db/host", "db1.example.com");
    send(node, "PUT", "/v1/kv/app/config", "{\"pool\":10}");
    send(node, "PUT", "/v1/kv/app/mode", "standby");
    acquire(node, "deploy/payments", "ci-runner-7", "");
    acquire(node, "deploy/payments", "ci-runner-2", ",\"keep\":true,\"queue_ttl\":\"10m\"");
    acquire(node, "jobs/backup", "cron@db1", "");
    acquire(node, "migrate/orders", "flyway@api-2", "");
    acquire(node, "reports/daily", "airflow-3", "");
    send(node, "PUT", "/v1/kv/app/config", "{\"pool\":20}");
    send(node, "PUT", "/v1/kv/app/mode", "active");
  }

  private static void acquire(TestNodeProcess node, String lock, String owner, String fields) {
    String body = "{\"ttl\":\"10m\",\"owner\":\"" + owner + "\"" + fields + "}";
    send(node, "POST", "/v1/locks/" + lock + ":acquire", body);
  }

  private static void send(TestNodeProcess node, String method, String path, String body) {
    Http.Answer answer =
        Http.send(
            method,
            node.uri(path),
            body,
            Duration.ofSeconds(30),
            "Idempotency-Key",
            UUID.randomUUID().toString());
    assertEquals(2, answer.status() / 100, answer.toString());
  }
}
