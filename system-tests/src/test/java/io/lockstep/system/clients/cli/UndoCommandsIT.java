package io.lockstep.system.clients.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.Main;
import io.lockstep.cli.common.Invocation;
import io.lockstep.client.Json;
import io.lockstep.client.KeyValues;
import io.lockstep.client.Lockstep;
import io.lockstep.client.PutOption;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests {@code kv history}, {@code changes}, {@code --at}, and the commands that undo changes. */
@ExtendWith(LockstepExtension.class)
@Isolated("it expects that only it changes the shared node")
class UndoCommandsIT {
  private static final String STAMP = "\\d+ +2\\S+\\+05:30 +anonymous +";

  private final Map<String, String> environment;
  private final KeyValues kv;

  UndoCommandsIT(LockstepNode node, Lockstep client) {
    environment = Map.of("LOCKSTEP_ENDPOINTS", node.endpoint(), "TZ", "Asia/Kolkata");
    kv = client.kv();
  }

  private CliRun run(String... arguments) {
    return CliRun.of(environment, "", arguments);
  }

  @Test
  void historyAndChangesShowTimesAuthorsAndTheDifferingPart() {
    String same = "x".repeat(100);
    long first = kv.put("uh/a", same + "1");
    kv.put("uh/a", same + "2");
    kv.put("uh/b", "b");
    kv.delete("uh/b");

    assertLinesMatch(
        List.of(
            "REVISION +TIME +AUTHOR +EVENT +PREVIOUS +VALUE",
            STAMP + "delete +b +-",
            STAMP + "put +- +b"),
        run("kv", "history", "uh/b").ok().lines().toList());
    assertLinesMatch(
        List.of(">> 3 >>", STAMP + "put +uh/a +\\.{3}x{20}1 +\\.{3}x{20}2"),
        run("changes", "--prefix", "uh/", "--since", "" + first).ok().lines().toList());
    Json cut = run("changes", "--prefix=uh/", "--since=1h ago", "--limit=3", "-o=json").json();
    assertEquals(3, cut.list("changes").size());
    assertTrue(cut.flag("more"));
    assertTrue(run("kv", "history", "uh/none").failed(1).contains("has no changes"));
    assertTrue(run("changes", "--since", "yesterday").failed(2).contains("such as 15m"));
    assertTrue(run("changes", "--since", "2999-01-01").failed(2).contains("Asia/Kolkata"));
  }

  @Test
  void timeOfAKeyNamesAStateThatHasIt() {
    kv.put("ut/a", "1");
    String time = run("kv", "get", "ut/a", "-o=json").json().text("time");

    CliRun read = run("kv", "get", "ut/a", "--at", time);
    assertEquals("1", read.ok());
    assertTrue(read.err().contains("+05:30 (time zone Asia/Kolkata)"), read.err());
    assertTrue(run("kv", "revert", "ut/", "--to", time).ok().contains("Nothing to revert"));
    assertTrue(run("kv", "revert", "ut/", "--to", "300d").failed(1).contains("--from-backup"));
  }

  @Test
  void revertShowsTheDifferenceAndNeedsAYes() {
    kv.put("ur/a", "host: a\nretries: 3\nport: 1");
    kv.put("ur/b", "b");
    String good = "" + kv.put("ur/d", "d", PutOption.ttl(Duration.ofHours(1)));
    kv.put("ur/a", "host: a\nretries: 30\nport: 1");
    kv.delete("ur/b");
    kv.delete("ur/d");
    long bad = kv.put("ur/c", "\033[2J");

    assertLinesMatch(
        List.of(
            "Revert to revision " + good + " of 2\\S+\\+05:30:",
            "update ur/a \\(revision \\d+, .*\\+05:30, by anonymous\\)",
            "  - retries: 30",
            "  + retries: 3",
            "create ur/b",
            "  + b",
            "delete ur/c .*",
            "  - \\u001b[2J",
            "skip ur/d: its lease has ended, so it cannot be restored",
            "1 to create, 1 to update, 1 to delete, 1 to skip.",
            "Nothing was changed."),
        run("kv", "revert", "ur/", "--to", good, "--dry-run", "--yes").ok().lines().toList());
    run("kv", "revert", "ur/", "--to", good).failed(1);
    CliRun.of(environment, "n\n", "kv", "revert", "ur/", "--to", good).failed(1);
    run("kv", "revert", "", "--to", good, "--yes").failed(2);
    assertEquals(bad, kv.get("ur/c").orElseThrow().modRevision());

    CliRun.of(environment, " Yes\r\n", "kv", "revert", "ur/", "--to", good).ok();
    assertEquals("ur/a\nur/b\n", run("kv", "list", "ur/", "--keys-only").ok());
  }

  @Test
  void numberThatWasMeantAsATimeIsRefusedEverywhere() {
    for (String command :
        List.of("changes --since", "kv get a --at", "kv revert a --to", "compact --before")) {
      assertTrue(run((command + " 0546").split(" ")).failed(2).contains("write '05:46'"));
      assertTrue(run((command + " 20261228").split(" ")).failed(2).contains("write '2026-12-28'"));
    }
    run("kv", "undo", "0546").failed(2);
    long revision = kv.put("un/a", "1");
    kv.put("un/a", "2");
    assertEquals("1", run("kv", "get", "un/a", "--revision=%04d".formatted(revision)).ok());
    assertTrue(
        run("status").ok().matches("(?s).*\nHistory +from revision \\d+ of 2\\S+, \\w+ ago\n.*"));
  }

  @Test
  void undoCoversAllKeysOfOneRevisionUnlessOneHasChanged() {
    kv.put("uo-config", "1");
    String file =
        "{\"items\":[{\"key\":\"uo-config\",\"value\":\"2\"},"
            + "{\"key\":\"uo/flag\",\"value\":\"2\"}]}";
    CliRun.of(environment, file, "kv", "import", "-").ok();
    String revision = "" + kv.get("uo/flag").orElseThrow().modRevision();
    kv.put("uo/other", "3");

    assertLinesMatch(
        List.of(
            "Undo revision " + revision + " of 2\\S+ by anonymous:",
            ">> 5 >>",
            "0 to create, 1 to update, 1 to delete, 0 to skip.",
            "Undone at revision \\d+\\."),
        run("kv", "undo", revision, "--yes").ok().lines().toList());
    assertEquals("1", kv.get("uo-config").orElseThrow().text());
    assertEquals("uo/other\n", run("kv", "list", "uo/", "--keys-only").ok());
    assertTrue(run("kv", "undo", revision).failed(1).contains("'uo-config' has changed since"));
  }

  @Test
  void dryRunOfADeleteOnlyListsTheKeys() {
    kv.put("ud/a", "1");
    kv.put("ud/b", "1");
    assertEquals(
        "delete ud/a\ndelete ud/b\nWould delete 2 keys.\n",
        run("kv", "delete", "--prefix", "ud/", "--dry-run").ok());
    run("kv", "delete", "ud/a", "--dry-run").failed(2);
    assertEquals("ud/a\nud/b\n", run("kv", "list", "ud/", "--keys-only").ok());
  }

  @Test
  void quotaSetNamesTheLimitsThatItRemovesOrKeepsThem() {
    assertEquals("", run("quota", "set", "--prefix=uk/", "--keys=9", "--bytes=1MiB").err());
    Json kept = run("quota", "set", "--prefix=uk/", "--keys=7", "--keep-others", "-o=json").json();
    assertEquals("{\"keys\":7,\"bytes\":1048576}", kept.get("quota").toString());
    String warning = run("quota", "set", "--prefix=uk/", "--keys=5").err();
    assertTrue(warning.contains("removed --bytes 1048576."), warning);
    run("quota", "remove", "--prefix=uk/").ok();
  }

  private static String itemWithLargeValue(String key) {
    return "{\"items\":[{\"key\":\"" + key + "\",\"value\":\"" + "x".repeat(1_500 << 10) + "\"}]}";
  }

  @Test
  void importReadsTheLargestValuesThatExportWrites() {
    CliRun.of(environment, itemWithLargeValue("ul/large"), "kv", "import", "-").ok();
    kv.put("ul/small", "1");
    String file = run("kv", "export", "ul/").ok();
    CliRun.of(environment, file, "kv", "import", "-", "--if-lock=l:1").failed(2);
    CliRun.of(environment, file, "kv", "import", "-", "--prefix=ul/copy/").ok();
    assertEquals(
        kv.get("ul/large").orElseThrow().value(), kv.get("ul/copy/ul/large").orElseThrow().value());
    assertEquals("1", kv.get("ul/copy/ul/small").orElseThrow().text());

    run("quota", "set", "--prefix=ul/full/", "--bytes=1KiB").ok();
    String refusal =
        CliRun.of(environment, file, "kv", "import", "-", "--prefix=ul/full/").failed(1);
    assertTrue(refusal.contains("cannot write a value above 512 KiB"), refusal);
    run("quota", "remove", "--prefix=ul/full/").ok();
    run("kv", "delete", "--prefix", "ul/").ok();
  }

  @Test
  void revertFromABackupHasTheSamePreview(@TempDir Path directory) {
    kv.put("ub/a+b/a", "1");
    kv.put("ub/a+b/same", "1");
    kv.put("ub/a+b/ttl", "1", PutOption.ttl(Duration.ofHours(1)));
    kv.put("ub/outside", "1");
    CliRun.of(environment, itemWithLargeValue("ub/a+b/large"), "kv", "import", "-").ok();
    String backup = directory.resolve("nightly.backup").toString();
    run("backup", "save", backup).ok();
    kv.put("ub/a+b/a", "2");
    kv.put("ub/a+b/new", "2");
    kv.put("ub/outside", "2");
    kv.delete("ub/a+b/ttl");
    kv.delete("ub/a+b/large");

    String endpoint = environment.get("LOCKSTEP_ENDPOINTS");
    CliRun missing =
        CliRun.ofProcess(endpoint, "kv", "revert", "ub/", "-y", "--from-backup", backup + "x");
    assertTrue(missing.failed(1).contains("cannot read the backup"), missing.err());
    assertLinesMatch(
        List.of(
            "Revert to revision \\d+ of 2\\S+ from the backup, in 3 revisions:",
            "update ub/a\\+b/a .*",
            "  - 2",
            "  + 1",
            "create ub/a+b/large",
            ">> 1 >>",
            "delete ub/a\\+b/new .*",
            "  - 2",
            "skip ub/a\\+b/ttl: it had a lease.*",
            "1 to create, 1 to update, 1 to delete, 1 to skip.",
            "Reverted at revision .*"),
        CliRun.ofProcess(endpoint, "kv", "revert", "ub/a+b/", "-y", "--from-backup", backup)
            .ok()
            .lines()
            .toList());
    assertEquals(
        "ub/a+b/a\nub/a+b/large\nub/a+b/same\n", run("kv", "list", "ub/a+b/", "--keys-only").ok());
    assertEquals("1", kv.get("ub/a+b/a").orElseThrow().text());
    assertEquals("2", kv.get("ub/outside").orElseThrow().text());
    run("kv", "delete", "--prefix", "ub/").ok();
  }

  @Test
  void writeDuringTheQuestionFailsTheRevert() {
    String good = "" + kv.put("uq/a", "1");
    kv.put("uq/a", "2");
    InputStream answer =
        new InputStream() {
          private final InputStream yes = new ByteArrayInputStream("y\n".getBytes(UTF_8));

          @Override
          public int read() throws IOException {
            kv.put("uq/new", "x");
            return yes.read();
          }

          @Override
          public int read(byte[] into, int offset, int length) throws IOException {
            kv.put("uq/new", "x");
            return yes.read(into, offset, length);
          }
        };
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Invocation invocation =
        new Invocation(environment, answer, OutputStream.nullOutputStream(), err, false, false);

    assertEquals(1, Main.run(invocation, "kv", "revert", "uq/", "--to", good));
    assertTrue(err.toString(UTF_8).contains("'uq/new' changed after the preview"));
    assertEquals("2", kv.get("uq/a").orElseThrow().text());
  }
}
