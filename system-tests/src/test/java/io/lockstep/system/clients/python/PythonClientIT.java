package io.lockstep.system.clients.python;

import static io.lockstep.system.clients.python.Python.CLIENT;
import static io.lockstep.system.clients.python.Python.HOME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.harness.Program;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tests of the Python client, and installs it. */
@ExtendWith(LockstepExtension.class)
class PythonClientIT {
  @TempDir Path folder;

  @InGroup(Group.VERIFY)
  @Test
  void testsOfGrantsPass(LockstepNode node) throws Exception {
    runTests(Python.interpreter(), node, "test_grants.py");
  }

  /** The page's examples list prefixes, so they need a node without the keys of other tests. */
  @Test
  void testsPass() throws Exception {
    try (LockstepNode node = LockstepNode.start()) {
      runTests(Python.interpreter(), node, "test_*.py");
    }
  }

  /** From Python 3.11 on, a task counts its cancellations, and the client uses that count. */
  @InGroup(Group.PLATFORMS)
  @Test
  void asyncioTestsPassOnTheNewestPython() throws Exception {
    Path python = Python.newest();
    try (LockstepNode node = LockstepNode.start()) {
      runTests(python, node, "test_aio*.py");
    }
  }

  @Test
  void builtWheelInstallsAndHasTheVersionOfTheProject(LockstepNode node) throws Exception {
    pip("wheel", "--wheel-dir=wheels", copyOfClient().toString());
    String version =
        Pattern.compile("<revision>(.*?)</revision>")
            .matcher(Files.readString(HOME.resolve("pom.xml")))
            .results()
            .map(match -> match.group(1).replace("-SNAPSHOT", ".dev0"))
            .findFirst()
            .orElseThrow();

    pip("install", "--target=site", "wheels/lockstep_client-" + version + "-py3-none-any.whl");

    checkInstallation(node, "python/wheel");
  }

  @InGroup(Group.PACKAGING)
  @Test
  void gitUrlInstalls(LockstepNode node) throws Exception {
    Path git = Python.tool("git");
    copyOfClient();
    run(git, "init", "repository");
    run(git, "-C", "repository", "add", ".");
    Files.writeString(
        folder.resolve("repository/.git/config"),
        "[user]\nname = Test\nemail = test@example.com\n[commit]\ngpgsign = false\n");
    run(git, "-C", "repository", "commit", "--message=Test");

    String url = "git+file://" + folder.resolve("repository") + "#subdirectory=clients/python";
    pip("install", "--target=site", url);

    checkInstallation(node, "python/git");
  }

  private void runTests(Path python, LockstepNode node, String files) throws Exception {
    List<String> variables = List.of("LOCKSTEP_TEST_ENDPOINT=" + node.endpoint());
    String[] arguments = {"-m", "unittest", "discover", "-s", CLIENT + "/tests", "-p", files};
    try (Program tests = Python.start(python, folder, variables, arguments)) {
      tests.ok();
      assertTrue(Pattern.compile("Ran [1-9]").matcher(tests.log()).find(), tests.log());
    }
  }

  /** The option -S hides all other packages, so the client has only the standard library. */
  private void checkInstallation(LockstepNode node, String key) throws Exception {
    String code =
        "import sys, lockstep\n"
            + "print(lockstep.connect(sys.argv[1], timeout=60).kv.add(sys.argv[2]))";
    try (Program program =
        Python.start(folder, List.of("PYTHONPATH=site"), "-S", "-c", code, node.endpoint(), key)) {
      assertEquals("1\n", program.ok());
    }
    assertTrue(Files.exists(folder.resolve("site/lockstep/py.typed")));
  }

  /** A build writes into its source folder, so it gets a copy. */
  private Path copyOfClient() throws IOException {
    Path copy = folder.resolve("repository/clients/python");
    Files.createDirectories(copy.getParent());
    Files.copy(HOME.resolve("pom.xml"), folder.resolve("repository/pom.xml"));
    try (Stream<Path> files = Files.walk(CLIENT)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(CLIENT.relativize(file)));
      }
    }
    return copy;
  }

  private void pip(String command, String target, String source) throws Exception {
    run(
        Python.wheelBuilder(),
        "-m",
        "pip",
        "--isolated",
        command,
        "--no-index",
        "--no-build-isolation",
        "--no-cache-dir",
        target,
        source);
  }

  private void run(Path program, String... arguments) throws Exception {
    try (Program running = new Program(folder, program, List.of(arguments))) {
      running.ok();
    }
  }
}
