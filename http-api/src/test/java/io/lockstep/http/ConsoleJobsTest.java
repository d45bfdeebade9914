package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.http.fixture.HttpTestNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The jobs in the console. {@code -Ddocs.write=true} replaces their picture in the manual. */
class ConsoleJobsTest extends ConsoleTestBase {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final ZoneId ZONE = ZoneId.of("Europe/Berlin");

  @AutoClose private final HttpTestNode aging = HttpTestNode.aging(HOUR);

  @BeforeEach
  void useAgingNode() {
    use(aging);
  }

  @Test
  void listShowsEachProblemWithItsCauseAndItsTime() throws IOException {
    liveNineDays();
    put("clock", "moved"); // An aging node sends no heartbeats, so it would report old data.
    browser.preferColors("light");
    open("jobs");

    page.awaitText("main h2", "6 jobs, 3 with problems");
    page.awaitText(row(1), "backup/orders-db", "late", "missed 7 h ago", " h ago");
    page.awaitText(row(2), "billing/invoices", "failing", "exit status 3");
    page.awaitText(row(3), "search/reindex", "overrunning", "for 3 d");
    page.awaitMatch(row(4) + " [data-label='Next due']", "in \\d+ min");
    page.awaitText(row(5), "import/legacy", "paused", "ends in 2 d");
    assertEquals(2, page.count(row(1) + " .of-missed"));
    // The backup ran on days 0 to 3, 5, 6 and 7.
    page.await(
        """
        { const x = [...document.querySelectorAll('%s .of-success')]
            .map(e => e.getBoundingClientRect().left);
          x.length === 7 && x[4] - x[3] > 1.8 * (x[1] - x[0]) }\
        """
            .formatted(row(1)));
    page.await(
        "{ const e = document.querySelector('.strip .of-running');"
            + " e.offsetWidth > e.parentNode.offsetWidth / 4 }");
    if (Boolean.getBoolean("docs.write")) {
      writePicture("../docs/jobs.png", DESKTOP_WIDTH, 640);
    }

    put("clock", "moved");
    assertFits("jobs");
    page.await(
        "document.querySelector('%s').getBoundingClientRect().bottom + scrollY <= %d"
            .formatted(row(4), PHONE_HEIGHT));
    writePicture("target/jobs-phone.png", PHONE_WIDTH, PHONE_HEIGHT);

    page.go("overview");
    page.awaitText("[aria-label='Problems of jobs']", "Failing:", "Late:", "Overrunning:");
    assertEquals(0, page.count("[aria-label='Problems of locks']"));
    page.go("jobs?show=problems");
    page.awaitAll("td .name", "backup/orders-db", "billing/invoices", "search/reindex");
    page.fill("input[type=search]", "mail");
    page.awaitText("main", "No job has a problem.");
    page.click("All");
    page.awaitAll("td .name", "mail/digest");
    assertFits("jobs/backup/orders-db?kind=lock");
    page.awaitText(".facts", "0 3 * * *", "Europe/Berlin", "10 min");
    writePicture("target/job-phone.png", PHONE_WIDTH, PHONE_HEIGHT);
  }

  @Test
  void conflictingSchedulesAreAProblemUntilAPause() throws IOException {
    for (int i = 0; i < 3; i++) {
      run("report", "0 3 29 2 *", "success");
      run("report", "0 4 29 2 *", "success");
    }
    open("overview");

    page.awaitText("[data-code=job-conflicting]", "the hosts of the job report");
    page.check("[data-code=job-conflicting] a");
    page.awaitText(".job", "conflicting", "0 3 29 2 *", "0 4 29 2 *");

    post("/v1/jobs/report:pause?kind=lock", "{}");
    open("jobs");

    page.awaitText("main", "1 job, 0 with problems", "paused");
  }

  @Test
  void runThatIsNoProblemShowsItsDuration() throws IOException {
    post("/v1/locks/export:acquire", "{'ttl':'24h'}", "Lockstep-Job: true");
    skipTo(now().plus(Duration.ofHours(3)).atZone(ZONE));
    open("jobs");

    page.awaitText("main", "1 job, 0 with problems", "running for 3 h");
  }

  @Test
  void detailOfAFailureStaysText() throws IOException {
    run("report", "0 3 29 2 *", "failure;" + MARKUP);
    open("jobs");

    page.awaitText(row(1), MARKUP);
    assertFits("jobs");
  }

  /** Ends at 09:40 on the last day. */
  private void liveNineDays() throws IOException {
    ZonedDateTime start = now().atZone(ZONE).truncatedTo(ChronoUnit.DAYS).plusDays(1);
    JsonNode hung = null;
    for (int day = 0; day < 9; day++) {
      skipTo(start.plusDays(day).withHour(3));
      if (day != 4 && day != 8) {
        run("backup/orders-db", "0 3 * * *", "success");
      }
      skipTo(start.plusDays(day).withHour(4));
      run("billing/invoices", "0 4 * * *", day < 7 ? "success" : "failure;exit status 3");
      if (day < 5) {
        run("import/legacy", "0 4 * * *", "success");
      }
      skipTo(start.plusDays(day).withHour(6));
      run("mail/digest", "0 6 * * *", "success");
      if (day < 5) {
        run("search/reindex", "0 6 * * *", "success");
      } else if (day == 5) {
        hung = acquire("search/reindex", "0 6 * * *");
      }
      for (int hour = 7; hour < (day == 8 ? 10 : 24); hour++) {
        skipTo(start.plusDays(day).withHour(hour));
        if (hung != null) {
          post("/v1/locks/search/reindex:renew", "{'lease':" + hung.get("lease") + "}");
        }
        if (day == 8) {
          run("cache/warm-up", "0 * * * *", "success");
        }
      }
    }
    post("/v1/jobs/import/legacy:pause?kind=lock", "{'for':'50h'}");
    node.skip(Duration.ofMinutes(40));
  }

  private Instant now() {
    return Instant.ofEpochMilli(node.coordinator.wallMillis());
  }

  private void skipTo(ZonedDateTime time) throws IOException {
    while (now().isBefore(time.toInstant())) {
      Duration rest = Duration.between(now(), time.toInstant());
      node.skip(rest.compareTo(HOUR) < 0 ? rest : HOUR);
      put("clock", "moved");
    }
  }

  private JsonNode acquire(String job, String cron) throws IOException {
    String body = "{'ttl':'24h','owner':'cron@db1','cron':'%s','zone':'%s'}".formatted(cron, ZONE);
    return post("/v1/locks/" + job + ":acquire", body);
  }

  private void run(String job, String cron, String result) throws IOException {
    String token = "{'token':" + acquire(job, cron).get("token") + "}";
    node.skip(Duration.ofSeconds(20));
    post("/v1/locks/" + job + ":release", token, "Lockstep-Result: " + result);
  }

  private static String row(int number) {
    return "tbody tr:nth-child(" + number + ")";
  }

  private static void writePicture(String path, int width, int height) throws IOException {
    var picture = ImageIO.read(new ByteArrayInputStream(browser.screenshot()));
    Files.createDirectories(Path.of(path).toAbsolutePath().getParent());
    ImageIO.write(picture.getSubimage(0, 0, width, height), "png", Path.of(path).toFile());
  }
}
