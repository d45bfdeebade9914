package io.lockstep.system.clients.python;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the fixtures of the Python client with an installed server. */
class PytestIT {
  private static final Path TWO_CLUSTERS = Python.CLIENT.resolve("tests/with_two_clusters.py");

  @TempDir Path folder;

  @Test
  void testsOfTheFixturesPass() throws Exception {
    pytest(Python.CLIENT.resolve("tests/with_pytest.py"));
  }

  static Stream<String> runsBesideARealCluster() throws IOException {
    return Pattern.compile("(?m)^def (test_\\w+)\\(run\\b")
        .matcher(Files.readString(TWO_CLUSTERS))
        .results()
        .map(test -> test.group(1));
  }

  @ParameterizedTest
  @MethodSource("runsBesideARealCluster")
  void fixturesKeepTheTestNodeAndTheRealClusterApart(String test) throws Exception {
    pytest(Path.of(TWO_CLUSTERS + "::" + test));
  }

  @Test
  void runWithoutTheFixturesDoesNotImportTheClient() throws Exception {
    String test =
        """
        import sys
        def test_modules():
            assert [name for name in sys.modules if "lockstep" in name] == ["lockstep_pytest"]
        """;
    pytest(Files.writeString(folder.resolve("test_other.py"), test));
  }

  /** pytest rewrites the modules of each installed package that has a plugin. */
  @Test
  void programThatImportsTheClientCanRunPytestWithWarningsAsErrors() throws Exception {
    Tools.require("pytest-3", "python3-pytest");
    Path info = Files.createDirectory(folder.resolve("lockstep_client-1.dist-info"));
    Files.writeString(info.resolve("METADATA"), "Name: lockstep-client\nVersion: 1\n");
    Files.writeString(info.resolve("entry_points.txt"), "[pytest11]\nown = lockstep_pytest\n");
    Files.writeString(info.resolve("RECORD"), "lockstep/__init__.py,,\nlockstep_pytest.py,,\n");
    Files.writeString(folder.resolve("test_a.py"), "def test_a(): pass");
    String code =
        "import lockstep.aio, lockstep.testing, pytest; exit(pytest.main(['-W', 'error']))";
    try (Program run = Python.start(Path.of("/usr/bin/python3"), folder, List.of(), "-c", code)) {
      assertTrue(run.ok().contains("1 passed"), run.output());
    }
  }

  private void pytest(Path file) throws Exception {
    Tools.require("pytest-3", "python3-pytest");
    List<String> variables =
        List.of(
            "LOCKSTEP_JAR=", "LOCKSTEP_HOME=" + Python.HOME, "PYTEST_DISABLE_PLUGIN_AUTOLOAD=1");
    String[] arguments = {"-Werror", "-plockstep_pytest", "-pno:cacheprovider", file.toString()};
    try (Program run = Python.start(Path.of("/usr/bin/pytest-3"), folder, variables, arguments)) {
      assertTrue(run.ok().contains(" passed"), run.output());
    }
  }
}
