package io.lockstep.system.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.system.harness.Http;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * The state that the seventh level added: jobs, results of runs, owners of claims, counts of
 * refused attempts, and marks of deadlocks. It also has the labels, waiters and text beyond Latin-1
 * that the quota counts in full from this level on.
 */
final class SeventhLevelState extends LevelState {
  private static final String WIDE = "7@\u6771\u4eac";
  private static final String KEEP = ",\"keep\":true,\"queue_ttl\":\"24h\"";
  private static final String JOB = "Lockstep-Job";
  private static final String RESULT = "Lockstep-Result";
  private static final String[] OWNER = {"Lockstep-Owner", encoded(WIDE)};
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final String root;

  SeventhLevelState(Client administrator, Team team) {
    super(administrator, team);
    root = prefix + "seventh/";
  }

  /** Returns no job that runs or has a period, because its response depends on the date. */
  @Override
  List<String> write() {
    writeEndedRuns();
    writeRunsThatGoOn();
    writeWaitThatEndsInADeadlock();
    writeWideText();
    List<String> reads = new ArrayList<>();
    for (String name : List.of("ended/lock", "ended/once", "ended/forgotten")) {
      reads.add(job(name));
    }
    reads.add("/v1/jobs?runs=2&prefix=" + root + "ended/");
    reads.add(lock("ended/lock") + "?history");
    reads.add(changes("ended/lock"));
    reads.add(changes("deadlocked"));
    reads.add(lock("busy"));
    reads.add(once("busy") + "?period=monday");
    reads.add(node());
    return reads;
  }

  private void writeEndedRuns() {
    for (String result : List.of("success", "failure; exit status 3", "stopped; signal")) {
      release("ended/lock", acquire(200, "ended/lock", "", JOB, "true"), RESULT, result);
    }
    release("ended/lock", acquire(200, "ended/lock", ""));
    acquire(200, "ended/lock", "");
    String force = lock("ended/lock") + "?force=true&reason=" + encoded(WIDE);
    administrator.expect(200, "DELETE", force, "");

    String lease = claim(200, "ended/once", OWNER).text("lease");
    administrator.expect(200, "DELETE", "/v1/leases/" + lease, "", RESULT, "failure; IOException");
    long token = claim(200, "ended/once", OWNER).number("token");
    administrator.post(once("ended/once") + ":done", "{\"token\":" + token + "}");

    runAndForget();
  }

  private void runAndForget() {
    release("ended/forgotten", acquire(200, "ended/forgotten", "", JOB, "true"));
    administrator.expect(200, "DELETE", job("ended/forgotten") + "?kind=lock", "");
  }

  /** A lock and a claim have the same name. The refusal of a client that waits does not count. */
  private void writeRunsThatGoOn() {
    acquire(200, "busy", "", JOB, "24h");
    acquire(423, "busy", "");
    acquire(423, "busy", "");
    acquire(423, "busy", "", "Lockstep-Waiting", "true");
    acquire(202, "busy", KEEP);
    claim(200, "busy", OWNER[0], OWNER[1], JOB, "1h");
    claim(423, "busy");
  }

  /** No response shows when the leader has marked a wait, so this repeats until one was marked. */
  private void writeWaitThatEndsInADeadlock() {
    Http.Answer grant = acquire(200, "deadlocked", "");
    String holding = grant.text("lease") + ":" + grant.number("token");
    Awaitility.await("a marked wait")
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .until(() -> {
          Http.Answer wait = acquire(202, "deadlocked", KEEP, "Lockstep-Holding", holding);
          awaitDeadlock();
          String ticket = lock("deadlocked") + "?ticket=" + wait.text("ticket");
          administrator.expect(200, "DELETE", ticket, "");
          return details(changes("deadlocked")).contains("deadlock");
        });
    release("deadlocked", grant);
  }

  private void awaitDeadlock() {
    String problems = "/v1/lock-reports/problems?prefix=" + root + "deadlocked";
    Awaitility.await("a reported deadlock")
        .atMost(PATIENCE)
        .until(() -> read(problems).findValuesAsText("problem").contains("deadlock"));
  }

  private void writeWideText() {
    String labels = "{%s,\"labels\":{\"%scity\":\"%s\"}}".formatted(DAY, prefix, WIDE);
    administrator.expect(201, "POST", "/v1/leases", labels);
    administrator.post(
        node(),
        """
        {"parents":true,"acl":[{"scheme":"sasl","id":"%s","rights":["write"]},
          {"scheme":"world","id":"anyone","rights":["read"]}]}
        """
            .formatted(WIDE));
  }

  @Override
  void assertWorks() {
    JsonNode lock = read(job("ended/lock"));
    assertEquals(
        List.of("forced", "unknown", "stopped", "failure", "success"),
        lock.get("runs").findValuesAsText("result"));
    assertEquals(
        List.of("signal", "exit status 3"), lock.get("runs").findValuesAsText("result_detail"));
    // From level 8 on, the last two runs are by hand, and do not count.
    boolean byHand = lock.at("/runs/0/manual").asBoolean();
    assertEquals(byHand ? "stopped" : "forced", lock.at("/run/result").asText());
    JsonNode once = read(job("ended/once"));
    assertEquals(List.of("success", "failure"), once.get("runs").findValuesAsText("result"));
    assertEquals(WIDE, once.at("/last_success/owner").asText());
    claim(409, "ended/once");
    JsonNode busy = read("/v1/jobs?prefix=" + root + "busy");
    assertEquals(List.of("3600000", "86400000"), busy.findValuesAsText("every_ms"));
    assertEquals(List.of("1", "2"), busy.findValuesAsText("refused"));
    assertEquals(List.of(WIDE, "anyone"), read(node()).get("acl").findValuesAsText("id"));
    administrator.expect(404, "GET", job("ended/forgotten"), "");
    runAndForget();
  }

  @Override
  void assertGrantsWork() {
    JsonNode lock = read(lock("busy"));
    assertEquals(2, lock.get("refused").asInt());
    assertEquals(WIDE, lock.at("/queue/0/owner").asText());
    assertEquals(WIDE, read(once("busy") + "?period=monday").get("owner").asText());
    JsonNode jobs = read("/v1/jobs?prefix=" + root + "busy");
    assertEquals(List.of("running", "running"), jobs.findValuesAsText("result"));
    assertEquals(List.of("exit status 3", "signal"), details(changes("ended/lock")));
    assertEquals(List.of("deadlock"), details(changes("deadlocked")));
    JsonNode leases = read("/v1/leases?label=" + prefix + "city");
    assertEquals(List.of(WIDE), leases.findValuesAsText(prefix + "city"));
  }

  private Http.Answer acquire(int status, String name, String options, String... headers) {
    String body = "{%s,\"owner\":\"%s\"%s}".formatted(DAY, WIDE, options);
    return administrator.expect(status, "POST", lock(name) + ":acquire", body, headers);
  }

  private void release(String name, Http.Answer grant, String... headers) {
    String body = "{\"token\":" + grant.number("token") + "}";
    administrator.expect(200, "POST", lock(name) + ":release", body, headers);
  }

  private Http.Answer claim(int status, String name, String... headers) {
    String body = "{" + DAY + ",\"period\":\"monday\"}";
    return administrator.expect(status, "POST", once(name) + ":claim", body, headers);
  }

  private List<String> details(String target) {
    return read(target).findValuesAsText("result_detail");
  }

  private JsonNode read(String target) {
    return administrator.expect(200, "GET", target, "").json();
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, UTF_8);
  }

  private String job(String name) {
    return "/v1/jobs/" + root + name;
  }

  private String lock(String name) {
    return "/v1/locks/" + root + name;
  }

  private String changes(String lock) {
    return "/v1/changes/" + root + lock + "?kind=lock";
  }

  private String once(String name) {
    return "/v1/once/" + root + name;
  }

  private String node() {
    return "/v1/tree/nodes/" + root + "wide";
  }
}
