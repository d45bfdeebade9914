package io.lockstep.system.clients.java;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Registration;
import io.lockstep.client.SnowflakeGenerator;
import io.lockstep.client.SnowflakeLayout;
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
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client keeps running while a backup replaces its cluster. */
@InGroup(Group.CLIENT_FAULTS)
class ClientThroughRestoreIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Duration TTL = Duration.ofSeconds(30);
  private static final SnowflakeLayout LAYOUT =
      SnowflakeLayout.twitter(Instant.parse("2020-01-01T00:00:00Z"));

  @TempDir private Path folder;
  private LocalCluster old;
  private LocalCluster restored;
  private Lockstep client;

  @BeforeEach
  void start() throws Exception {
    old = LocalCluster.started(1, Files.createDirectory(folder.resolve("old")));
    restored = LocalCluster.of(1, Files.createDirectory(folder.resolve("new")));
    List<String> endpoints = List.of(endpoint(old), endpoint(restored));
    client = Lockstep.builder().endpoints(endpoints).timeout(PATIENCE).build();
  }

  @AfterEach
  void stop() {
    client.close();
    restored.close();
    old.close();
  }

  /** The lease survives the restore, so only the value shows that something is wrong. */
  @Test
  void registrationRepairsTheValueOfTheBackup() throws Exception {
    try (Registration service = client.register("service", "starting", TTL)) {
      Path backup = saveBackup();
      service.update("serving");

      Kv kv = Kv.at(restore(backup));

      await().atMost(PATIENCE).until(() -> kv.get("service?raw").body(), "serving"::equals);
    }
  }

  /** The backup lacks the pool, and so the limit that the old cluster has given to its holder. */
  @Test
  void snowflakeGeneratorsContinueAboveTheLimitOfTheOldCluster() throws Exception {
    Path backup = saveBackup();
    try (SnowflakeGenerator running = client.ids().snowflake("orders", LAYOUT, TTL)) {
      Instant oldLimit = LAYOUT.timeOf(running.next()).plus(TTL);

      restore(backup);

      try (SnowflakeGenerator started = client.ids().snowflake("orders", LAYOUT, TTL)) {
        assertTrue(LAYOUT.timeOf(started.next()).isAfter(oldLimit));
      }
      await()
          .atMost(PATIENCE)
          .ignoreExceptionsInstanceOf(LockstepException.class)
          .until(() -> LAYOUT.timeOf(running.next()), oldLimit::isBefore);
    }
  }

  private Path saveBackup() throws Exception {
    Path backup = folder.resolve("backup");
    Http.download(old.nodes.getFirst().uri("/v1/backup"), backup, PATIENCE);
    return backup;
  }

  private TestNodeProcess restore(Path backup) throws Exception {
    old.nodes.getFirst().kill9();
    TestNodeProcess node = restored.nodes.getFirst();
    Launcher.run(0, "restore", backup.toString(), "--id=n1", "--data=" + node.data);
    node.start().awaitReady(PATIENCE);
    return node;
  }

  private static String endpoint(LocalCluster cluster) {
    return cluster.nodes.getFirst().uri("").toString();
  }
}
