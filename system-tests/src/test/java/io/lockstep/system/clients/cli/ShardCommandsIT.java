package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code lockstep shards}, and shards in the other commands. */
@ExtendWith(LockstepExtension.class)
class ShardCommandsIT {
  private String endpoint;

  @BeforeEach
  void connect(LockstepNode node) {
    endpoint = node.endpoint();
  }

  @Test
  void groupNamesTheWorkerThatDelaysAResize() {
    join("sc/resize", "a");
    run("shards", "resize", "sc/resize", "5").ok();

    CliRun shown = run("shards", "sc/resize");
    assertLine("'sc/resize' has 5 shards and 1 worker, and is resizing from 8 shards.", shown);
    assertLine("'a' delays the resize: it still holds 6 shards.", shown);
    assertLine("sc/resize 5 .* resizing from 8", run("shards", "--prefix", "sc/resize"));
  }

  @Test
  void groupShowsItsShardsAsRangesInEachState() {
    String lease = join("sc/states", "a");
    assertLine("a active - 1 6 .* 6 6 0 0-5", run("shards", "sc/states"));
    assertLine("unowned: 6-7", run("shards", "sc/states"));
    assertLine("sc/states 8 1 6 0 0 0 2 yes -", run("shards", "--prefix", "sc/st"));
    assertEquals(1, run("shards", "--prefix=sc/st", "-o", "json").json().list("items").size());

    assertLine(
        "'sc/states' has 5 shards.", run("shards", "resize", "sc/states", "5", "--keep-tasks"));
    assertLine("moving: 5", run("shards", "sc/states", "--stale"));
    run("shards", "delete", "sc/states").failed(1);

    run("lease", "revoke", lease).ok();
    assertLine("reserved: 0-4", run("shards", "sc/states"));
    assertLine("Removed 'a'. Its shards move now.", run("shards", "remove", "sc/states", "a"));
    assertLine("unowned: 0-4", run("shards", "sc/states"));

    run("shards", "delete", "sc/states").ok();
    run("shards", "sc/states").failed(1);
    assertLine(".* acquired 8 a 0-5", run("shards", "history", "sc/states"));
  }

  @ParameterizedTest
  @CsvSource({"show", "delete", "-x", "a/7", "a:resize", "ä ?%#;", "a/../b"})
  void everyNameIsReachable(String group) {
    String lease = join(group, "a");
    Json status = run("shards", "show", "-o", "json", "--", group).json();
    assertEquals(group, status.text("name"));
    assertLine(".* 0-5", run("shards", "--", group));
    assertLine(".* joined .*", run("shards", "history", "--", group));
    assertLine(
        ".* resized .* count=8",
        run("watch", "--kind=shard", "--initial", "--count=1", "--", group));

    String guard = "--if-shard=" + group + "/0:" + status.list("shards").getFirst().number("token");
    run("kv", "put", "sc-guarded", "1", guard).ok();
    run("shards", "resize", "--", group, "9").ok();
    assertLine(".* move within .*", run("shards", "remove", "--", group, "a"));
    run("lease", "revoke", lease).ok();
    run("kv", "put", "sc-guarded", "2", guard).failed(76);
    run("shards", "delete", "--", group).ok();
  }

  @ParameterizedTest
  @CsvSource({
    "shard g --count 2 true, then --",
    "shard g --count 2 --grace 1m -- true, add --worker",
    "shard g --count 2 --max 1001 -- true, give 1 to 1000",
    "shards g --prefix g, exclude each other",
    "shards resize g 0, count",
    "kv put k v --if-shard orders:4, GROUP/NUMBER:TOKEN"
  })
  void wrongArgumentIsAUsageError(String line, String message) {
    String error = run(line.split(" ", -1)).failed(2);
    assertTrue(error.contains(message), error);
  }

  /** Adds a worker that takes six of eight shards and releases none. Returns its lease. */
  private String join(String group, String worker) {
    Json body =
        Json.object()
            .put("worker", worker)
            .put("count", 8)
            .put("max", 6)
            .put("ttl", "1h")
            .put("grace", "1h");
    try (Lockstep lockstep = Lockstep.connect(endpoint)) {
      String target = "/v1/shards/" + ApiRequest.escape(group) + ":join";
      return lockstep.http().call(ApiRequest.post(target).body(body)).json().text("lease");
    }
  }

  private static void assertLine(String pattern, CliRun run) {
    assertTrue(
        run.ok().lines().anyMatch(line -> line.strip().replaceAll(" +", " ").matches(pattern)),
        run.out());
  }

  private CliRun run(String... arguments) {
    return CliRun.of(endpoint, arguments);
  }
}
