package io.lockstep.system.clients.gonode;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.junit.LockstepNode;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the test kits of Go and Node beside another node. */
class KitsIT {
  private static LockstepNode real;

  @TempDir Path folder;

  @BeforeAll
  static void startNode() {
    real = LockstepNode.start();
  }

  @AfterAll
  static void stopNode() {
    real.close();
  }

  @Test
  void goKitKeepsTheTestNodeAndTheRealClusterApart() throws Exception {
    String script =
        """
        cp "$TESTS/kit_test.go" . && go mod init example
        module=$(go -C "$TOP/clients/go" list -m)
        go mod edit -require "$module@v0.0.0" -replace "$module=$TOP/clients/go"
        go test -race -v -count=1 -skip TestToken
        LOCKSTEP_AUTH_TOKEN=secret go test -race -v -count=1 -run TestToken
        """;
    String output = run(Go.OLDEST.shell(folder), script);
    assertTrue(output.matches("(?s).*PASS: TestKitRefuses.*PASS: TestToken.*"), output);
  }

  @Test
  void nodeKitKeepsTheTestNodeAndTheRealClusterApart() throws Exception {
    String runner = String.join(" ", NodeJs.command("--test", "--test-reporter=tap"));
    String output = run(NodeJs.shell(folder), runner + " \"$TESTS/kit.test.cjs\"");
    assertTrue(output.matches("(?s).*# pass [1-9].*# skipped 0.*"), output);
  }

  private static String run(Shell shell, String script) throws Exception {
    return shell
        .with(
            "TESTS=" + Shell.TOP.resolve("system-tests/src/test/resources/kits"),
            "LOCKSTEP_JAR=",
            "LOCKSTEP_HOME=" + Shell.TOP,
            "REAL=" + real.endpoint())
        .run(script);
  }
}
