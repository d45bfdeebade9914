package io.lockstep.system.faults;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.clients.cli.CliRun;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.nio.file.Path;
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
    try (LocalCluster cluster = LocalCluster.of(1, folder)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      new PlantedBug(Path.of(SOURCE), RIGHT, WRONG).plantIn(node, folder);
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
}
