package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests undos and reverts that take several requests. Each test has a small node of its own. */
class LargeUndoIT {
  private final LockstepNode node = LockstepNode.start("--quota-mib=13");
  private final Lockstep client = node.connect();

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  private CliRun run(String... arguments) {
    return CliRun.of(node.endpoint(), arguments);
  }

  private void putKeys(int count, String value) {
    Json items = Json.array();
    for (int i = 0; i < count; i++) {
      items.add(Json.object().put("key", "t/" + (100_000 + i)).put("value", value));
    }
    String file = Json.object().put("items", items).toString();
    CliRun.of(Map.of("LOCKSTEP_ENDPOINTS", node.endpoint()), file, "kv", "import", "-").ok();
  }

  private long countKeys() {
    return run("kv", "list", "t/", "--keys-only", "--limit=100000").ok().lines().count();
  }

  @Test
  void largeDeleteIsUndoneInStepsAndAnInterruptedUndoContinues() {
    putKeys(25_000, "1");
    ApiRequest delete = ApiRequest.delete("/v1/kv/t/").query("prefix", true);
    String deleted = Long.toString(client.http().call(delete).json().number("revision"));

    String refusal = run("kv", "undo", deleted, "--yes").failed(1);
    assertTrue(refusal.contains("run 'lockstep limits set "), refusal);
    assertEquals(0, countKeys());
    run(refusal.replaceFirst("(?s).*run 'lockstep (limits set [^']+)'.*", "$1").split(" ")).ok();
    run("quota", "set", "--prefix=t/", "--keys=15000", "--history-bytes=1KiB").ok();
    refusal = run("kv", "undo", deleted, "--yes").failed(1);
    assertTrue(refusal.matches("(?s).*changed 10000 keys.*run the command again\n"), refusal);

    run("quota", "set", "--prefix=t/", "--keys=25000", "--history-bytes=1KiB").ok();
    client.kv().put("t/100000", "newer");
    assertLinesMatch(
        List.of(
            "Undo revision " + deleted + " .*, in 3 steps:",
            "skip t/100000: it has changed since, so it stays as it is",
            "... and 15000 more keys (see --limit)",
            "15000 to create, 0 to update, 0 to delete, 1 to skip.",
            "Undone at revision \\d+\\."),
        run("kv", "undo", deleted, "--yes", "--limit=1").ok().lines().toList());
    assertEquals(25_000, countKeys());
    assertEquals("newer", client.kv().get("t/100000").orElseThrow().text());
  }

  @Test
  void revertFromABackupDoesNotBeginOrWaitsIfItExceedsABudget(@TempDir Path folder)
      throws Exception {
    putKeys(100, "x".repeat(30_000));
    String backup = folder.resolve("backup").toString();
    run("backup", "save", backup).ok();
    run("kv", "delete", "--prefix", "t/").ok();
    run("quota", "set", "--prefix=t/", "--history-bytes=1MiB").ok();

    String refusal =
        CliRun.ofProcess(node.endpoint(), "kv", "revert", "t/", "-y", "--from-backup", backup)
            .failed(1);
    assertTrue(refusal.contains("--prefix='t/' --history-bytes=3MiB --keep-others"), refusal);
    assertEquals(0, countKeys());

    // The budget is lowered after the preview, and raised once it has refused a transaction.
    run("quota", "remove", "--prefix=t/").ok();
    String script =
        "{ until [ -e go ]; do sleep 0.1; done; echo y; } |"
            + " lockstep kv revert t/ --from-backup \"$1\"";
    try (Job job = Job.shell(folder, node.endpoint(), script, backup)) {
      job.awaitOutput("[y/N]");
      run("quota", "set", "--prefix=t/", "--history-bytes=1MiB").ok();
      Files.createFile(job.file("go"));
      job.awaitOutput("the revert waits");
      run("quota", "set", "--prefix=t/", "--history-bytes=1GiB").ok();
      job.assertStatus(0);
    }
    assertEquals(100, countKeys());
  }
}
