package io.lockstep.system.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
import io.lockstep.ops.node.Curl;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore gives back no rights that a backup knows to be revoked. */
@InGroup(Group.FAULTS)
class RestoredAccessIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @TempDir private static Path directory;
  private static Path folder;
  private static String leaked;
  private static String replacement;
  private static Instant mistake;
  private static String scheduledAfterRevocation;

  @BeforeAll
  static void revokeBetweenTwoBackups() throws Exception {
    folder = Files.createDirectory(directory.resolve("backups"));
    try (LocalCluster old =
        LocalCluster.started(1, Files.createDirectory(directory.resolve("a")))) {
      TestNodeProcess node = old.nodes.getFirst();
      call(node, "PUT", "/v1/roles/temporary", "{\"permissions\":[]}");
      call(node, "PUT", "/v1/users/leaver", "{\"roles\":[\"root\"]}");
      call(node, "PUT", "/v1/users/shop", "{\"roles\":[\"root\"]}");
      Json issued = call(node, "POST", "/v1/users/shop:issue", "{}");
      leaked = issued.text("token");
      Kv.at(node).write("price", "right");
      runScheduler(node);
      Http.download(node.uri("/v1/backup"), folder.resolve("first.backup"), PATIENCE);

      mistake = Instant.now();
      String socket = "--socket=" + node.data.resolve("admin.sock");
      Launcher.run(0, "token", "revoke", "shop", issued.text("id"), socket);
      Kv.at(node).write("price", "wrong");
      replacement = call(node, "POST", "/v1/users/shop:issue", "{\"ttl\":\"1h\"}").text("token");
      call(node, "DELETE", "/v1/users/leaver", "");
      call(node, "DELETE", "/v1/roles/temporary", "");
      scheduledAfterRevocation = runScheduler(node) + runScheduler(node);
      Launcher.run(0, "auth", "mode", "enforce", socket);
      Http.download(
          node.uri("/v1/backup"), folder.resolve("second.backup"), PATIENCE, bearer(replacement));
    }
  }

  private static Json call(TestNodeProcess node, String method, String path, String body)
      throws Exception {
    String answer = Curl.administrate(node.data, method, path, body);
    int status = answer.lastIndexOf(' ');
    assertTrue(answer.startsWith(" 2", status), answer);
    return Json.parse(answer.substring(0, status));
  }

  private static String runScheduler(TestNodeProcess node) throws Exception {
    String target = "--to=" + directory.resolve("scheduled");
    return Launcher.run(
        0,
        "backup",
        "run",
        "--once",
        "--every=366d",
        "--keep=1",
        target,
        "--endpoints=" + node.uri(""));
  }

  private static String[] bearer(String token) {
    return new String[] {"Authorization", "Bearer " + token};
  }

  private static String restore(Path source, Path place, String... options) throws Exception {
    List<String> arguments =
        new ArrayList<>(
            List.of("restore", source.toString(), "--id=n1", "--data=" + place.resolve("n1")));
    arguments.addAll(List.of(options));
    return Launcher.run(0, arguments.toArray(String[]::new));
  }

  @Test
  void restoreToAnEarlierTimeHasTheOldDataAndTheNewestRights(@TempDir Path place) throws Exception {
    String said = restore(folder, place, "--before=" + mistake);
    try (LocalCluster cluster = LocalCluster.started(1, place)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      assertEquals(401, Kv.at(node).get("price", bearer(leaked)).status());
      assertEquals(401, Kv.at(node).get("price").status(), "the mode is enforce");
      assertEquals("right", Kv.at(node).get("price?raw", bearer(replacement)).body());
      for (String path : List.of("/v1/users/leaver", "/v1/roles/temporary")) {
        assertEquals(
            404, Http.send("GET", node.uri(path), "", PATIENCE, bearer(replacement)).status());
      }
    }
    assertTrue(
        said.contains("from the newest intact backup, " + folder.resolve("second.backup")), said);
    assertTrue(lostAfter(said).isAfter(mistake.minusSeconds(1)), said);
  }

  @Test
  void optionKeepsTheOldRights(@TempDir Path place) throws Exception {
    restore(folder, place, "--before=" + mistake, "--with-old-access");
    try (LocalCluster cluster = LocalCluster.started(1, place)) {
      assertEquals(
          "right", Kv.at(cluster.nodes.getFirst()).get("price?raw", bearer(leaked)).body());
    }
  }

  @Test
  void restoreSaysFromWhenRevocationsAreLost(@TempDir Path place) throws Exception {
    Instant lost = lostAfter(restore(folder.resolve("first.backup"), place));
    assertTrue(lost.isBefore(mistake) && lost.isAfter(mistake.minusSeconds(3_600)), lost::toString);
  }

  private static Instant lostAfter(String said) {
    return Instant.parse(said.replaceFirst("(?s).*revocations after (\\S+) are lost.*", "$1"));
  }

  @Test
  void revocationsCauseOneFurtherBackupBesideTheKeptOne() throws Exception {
    assertTrue(
        scheduledAfterRevocation.matches("(?s)Saved .*This period has its backup already.*"),
        scheduledAfterRevocation);
    try (Stream<Path> files = Files.list(directory.resolve("scheduled"))) {
      assertEquals(2, files.filter(file -> file.toString().endsWith(".backup")).count());
    }
  }
}
