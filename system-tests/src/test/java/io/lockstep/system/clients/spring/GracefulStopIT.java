package io.lockstep.system.clients.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Takes a Spring Boot application through its start, load and SIGTERM. */
@ExtendWith(LockstepExtension.class)
@Timeout(600)
class GracefulStopIT {
  @Test
  void jobsThatSpringAwaitsKeepTheirLocksAndTheClient(
      LockstepNode node, Lockstep client, @TempDir Path folder) throws Exception {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-cp",
                System.getProperty("java.class.path"),
                "-Dlockstep.timeout=1m",
                JobsMain.class.getName(),
                "--lockstep.lock-prefix=",
                "--spring.main.lazy-initialization=true"));
    for (String pool : List.of("execution", "scheduling")) {
      arguments.add("--spring.task." + pool + ".shutdown.await-termination=true");
      arguments.add("--spring.task." + pool + ".shutdown.await-termination-period=2m");
    }
    try (Instance instance = new Instance(folder.resolve("log"), node.endpoint(), arguments)) {
      Nodes.until("both jobs", () -> instance.count("job started") == 2);

      String log = instance.terminate();

      assertEquals("40", client.kv().get("stop/count").orElseThrow().text());
      for (String name : List.of("stop/run", "stop/registry")) {
        assertTrue(client.kv().get(name).isPresent(), log);
        assertEquals(List.of(), client.lock(name).status().holders());
      }
      assertFalse(log.contains("still locked"), log);
    }
  }
}
