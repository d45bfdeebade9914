package io.lockstep.system.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.http.findings.FindingCode;
import io.lockstep.http.fixture.Browser;
import io.lockstep.system.clients.cli.CliRun;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.server.monitoring.ShownFindings;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Contract (Restore): a backup becomes a new cluster whose ids, revisions and fences are above
 * those of the old one, including those after the backup. A second restore of the same backup is
 * another cluster.
 */
@InGroup(Group.FAULTS)
class RestoreNumbersIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @Test
  void aRestoredClusterBeginsAboveTheNumbersOfTheOldOne(@TempDir Path directory) throws Exception {
    Path backup = directory.resolve("yesterday.backup");
    IssuedNumbers old;
    try (LocalCluster cluster =
        LocalCluster.started(1, Files.createDirectory(directory.resolve("old")))) {
      TestNodeProcess node = cluster.nodes.getFirst();
      long before = IssuedNumbers.draw(node).id();
      Kv.at(node).write("kept", "yes");
      download(node, backup);
      Kv.at(node).write("lost", "yes");
      old = IssuedNumbers.drawAll(node);
      assertTrue(old.id() > before, old::toString);
    }
    refusesWhatIsNotWhole(directory, backup);
    Path first = directory.resolve("first");
    restore(0, backup, first.resolve("n1"));
    IssuedNumbers given;
    try (LocalCluster cluster = cluster(first)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      assertEquals(404, Kv.at(node).get("lost").status());
      assertEquals("yes", Kv.at(node).get("kept?raw").body());
      old.assertFencedOff(node);
      Http.Answer gone =
          Http.get(node.uri("/v1/watch/kept?from=" + (old.revision() + 1)), PATIENCE);
      assertEquals(410, gone.status(), gone::toString);
      Http.Answer kept = Kv.at(node).get("kept");
      String resume = "kept?since=" + kept.header("Lockstep-Revision") + "&wait=1ms&epoch=";
      assertEquals(204, Kv.at(node).get(resume + kept.header("Lockstep-Epoch")).status());
      given = IssuedNumbers.drawAll(node);
      old.assertBelow(given);
      TestNodeProcess joiner = cluster.joiner("n2").start();
      joiner.awaitReady(PATIENCE);
      assertEquals("yes", Kv.at(joiner).get("kept?raw").body());
      LocalCluster.awaitEqualHashes(List.of(node, joiner));
      given = IssuedNumbers.drawAll(joiner);
    }
    Path second = directory.resolve("second");
    restore(0, backup, second.resolve("n1"));
    try (LocalCluster cluster = cluster(second)) {
      given.assertBelow(IssuedNumbers.drawAll(cluster.nodes.getFirst()));
    }
  }

  @Test
  void operatorContinuesTheSequencesFromTheDatabase(@TempDir Path directory) throws Exception {
    Path backup = directory.resolve("backup");
    long oldStamp;
    try (LocalCluster cluster = cluster(Files.createDirectory(directory.resolve("old")))) {
      TestNodeProcess node = cluster.nodes.getFirst();
      cli(node, "id", "set", "orders", "--next", "5", "--max", "2147483647").ok();
      assertEquals("5", cli(node, "id", "next", "orders").ok().strip());
      cli(node, "id", "next", "invoices").ok();
      download(node, backup);
      oldStamp = stamp(node);
    }
    Path restored = directory.resolve("restored");
    long beforeMillis = System.currentTimeMillis();
    String report = restore(0, backup, restored.resolve("n1"));
    assertTrue(report.contains("sequences: 1 leaped, 1 waiting"), report);
    assertTrue(report.contains("'orders' cannot leap within its maximum 2147483647"), report);
    assertTrue(report.contains("a counter can repeat its values"), report);
    try (LocalCluster cluster = cluster(restored)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      Http.Answer refused = Http.send("POST", node.uri("/v1/ids/orders:next"), "", PATIENCE);
      assertEquals(409, refused.status());
      assertEquals("sequence-waiting", refused.text("code"));
      String status = cli(node, "status").ok();
      assertTrue(status.contains("1 sequence leaped and unused, 1 waiting"), status);
      assertTrue(status.contains("counters went back with their keys"), status);
      assertTrue(status.contains("Warning: The sequence 'orders' cannot leap"), status);
      try (Browser browser = new Browser(Files.createDirectory(directory.resolve("browser")))) {
        new ShownFindings(browser, node.uri("")).assertShown(Set.of(FindingCode.SEQUENCE_WAITING));
      }
      String metrics = Http.get(node.uri("/metrics"), PATIENCE).body();
      assertTrue(metrics.contains("\nlockstep_sequences_waiting 1"), metrics);
      String list = cli(node, "id", "list").ok();
      assertTrue(list.matches("(?s).*invoices +leaped.*orders +waiting.* 6\n"), list);
      for (String name : List.of("orders", "invoices")) {
        cli(node, "id", "set", name, "--next", "2000", "--force").ok();
        assertEquals("2000", cli(node, "id", "next", name).ok().strip());
      }
      long stamp = stamp(node);
      assertTrue(stamp > oldStamp && stamp >> 16 > beforeMillis);
      assertTrue(stamp >> 16 <= System.currentTimeMillis() + 10_000);
    }
  }

  private static CliRun cli(TestNodeProcess node, String... arguments) {
    return CliRun.of(node.uri("").toString(), arguments);
  }

  private static long stamp(TestNodeProcess node) {
    Http.Answer ids = Http.send("POST", node.uri("/v1/ids/events:next?format=hlc"), "", PATIENCE);
    return Long.parseLong(ids.text("hlc_first"));
  }

  private static LocalCluster cluster(Path directory) throws IOException {
    return LocalCluster.started(1, directory);
  }

  private static void download(TestNodeProcess node, Path file) throws Exception {
    Http.download(node.uri("/v1/backup"), file, Duration.ofMinutes(1));
  }

  private static void refusesWhatIsNotWhole(Path directory, Path backup) throws Exception {
    byte[] whole = Files.readAllBytes(backup);
    Path cut = Files.write(directory.resolve("cut"), Arrays.copyOf(whole, whole.length - 1));
    Path place = directory.resolve("refused");
    assertTrue(restore(71, cut, place).contains("cut short"));
    assertTrue(Files.notExists(place), "nothing is made of it");
  }

  /** Runs the command. Returns its output. */
  private static String restore(int status, Path file, Path data, String... more) throws Exception {
    List<String> arguments =
        new ArrayList<>(
            List.of("restore", file.toString(), "--id", "n1", "--data", data.toString()));
    arguments.addAll(List.of(more));
    return Launcher.run(status, arguments.toArray(String[]::new));
  }
}
