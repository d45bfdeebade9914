package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
import io.lockstep.client.KeyValues;
import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** {@link NginxIT} has the event {@code reset}. */
@ExtendWith(LockstepExtension.class)
class WatchCommandIT {
  private final String endpoint;
  private final KeyValues kv;
  @TempDir private Path folder;

  WatchCommandIT(LockstepNode node, Lockstep client) {
    this.endpoint = node.endpoint();
    this.kv = client.kv();
  }

  @Test
  void commandOfOneKeyGetsEventsWithoutAValueOnlyOnRequest() throws IOException {
    String from = "--from=" + kv.put("watched/key", "1");
    kv.delete("watched/key");
    kv.put("watched/key", "2");
    assertEquals("put=1 put=2 ", runs(from, "--count=2"));
    assertEquals("put=1 delete= ", runs(from, "--count=2", "--all-events"));
  }

  @Test
  void jsonMarksTheEndOfAnEmptyStateAndDoesNotCountTheMark() throws Exception {
    String script = "exec lockstep watch watched/new/ --prefix --initial --count 1 -o json";
    try (Job job = Job.shell(folder, endpoint, script).awaitOutput("synced")) {
      long revision = kv.put("watched/new/a", "1");
      List<Json> lines = job.ok().lines().map(Json::parse).toList();
      assertEquals(List.of("synced", "put"), lines.stream().map(l -> l.text("type")).toList());
      assertTrue(lines.getFirst().number("revision") < revision);
    }
  }

  @Test
  void revisionThatTheClusterHasNotReachedGivesAResetAndTheState() {
    String from = "--from=" + (kv.put("watched/saved", "present") + 1_000_000_000);
    String output =
        CliRun.of(endpoint, "watch", "watched/saved", from, "--count=2", "-o=json").ok();
    List<Json> lines = output.lines().map(Json::parse).toList();
    assertEquals("reset", lines.getFirst().text("type"), output);
    assertEquals("present", lines.getLast().text("value"), output);
  }

  private String runs(String... options) throws IOException {
    Path log = Files.createTempFile(folder, "log", "");
    String command = "printf '%s=%s ' $LOCKSTEP_WATCH_EVENT \"$(cat)\" >> '" + log + "'";
    Stream<String> words = Stream.of("watch", "watched/key", "--exec", command);
    CliRun.of(endpoint, Stream.concat(words, Stream.of(options)).toArray(String[]::new)).ok();
    return Files.readString(log);
  }
}
