package io.lockstep.system.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.clients.cli.CliRun;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.upgrade.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real node ignores the conditions of a transaction on the keys that it does not write. */
class PlantedWriteSkewIT {
  private static final String SOURCE =
      "../statemachine-kv/src/main/java/io/lockstep/kv/apply/Transactions.java";
  private static final String RIGHT = "evaluator.evaluate(transaction.conditions())";
  private static final String WRONG =
      """
      evaluator.evaluate(transaction.conditions().stream()
          .filter(condition -> transaction.then().stream()
              .anyMatch(step -> step instanceof Operation.Put put
                  && condition.toString().contains(put.key().toString())))
          .toList())\
      """;

  @Test
  void onlyTheCheckOfTransactionsFindsIt(@TempDir Path folder) throws Exception {
    String source = Files.readString(Path.of(SOURCE));
    assertTrue(source.contains(RIGHT), "adapt this test to " + SOURCE);
    Path changed =
        Files.writeString(folder.resolve("Transactions.java"), source.replace(RIGHT, WRONG));
    String classPath = System.getProperty("java.class.path");
    assertEquals(
        0,
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-proc:none",
                "-cp",
                classPath,
                "-d",
                folder.toString(),
                changed.toString()));
    try (LocalCluster cluster = LocalCluster.of(1, folder)) {
      TestNodeProcess node =
          cluster.nodes.getFirst().release(arguments -> withClasses(folder, arguments));
      cluster.startAll();
      String endpoint = node.uri("").toString();

      CliRun found = CliRun.of(endpoint, "check", "--transactions", "--duration=3m", "--rate=2000");

      found.failed(1);
      System.out.println(found.out());
      assertTrue(
          found.out().matches("(?s).*NOT strictly serializable.*would precede itself.*"),
          found.out());
      CliRun.of(endpoint, "check", "--duration=5s", "--rate=2000").ok();
    }
  }

  /** The present program behind these classes. */
  private static ProcessBuilder withClasses(Path classes, List<String> arguments) {
    return Release.serverCommand(classes + ":../ops/target/lockstep/lib/*", arguments);
  }
}
