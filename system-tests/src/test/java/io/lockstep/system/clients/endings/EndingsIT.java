package io.lockstep.system.clients.endings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepFaults;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.clients.cli.Runner;
import io.lockstep.system.clients.gonode.Go;
import io.lockstep.system.clients.gonode.NodeJs;
import io.lockstep.system.clients.python.Python;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Compares how work under a grant ends with the table of endings.
 *
 * <p>Each row starts a program with a form, an ending, a name and a TTL in seconds. It prints
 * {@code working}, {@code told HOW} when it must stop, {@code ended} after a second of clean-up,
 * {@code again} in a second term, and {@code caller RESULT}.
 *
 * <p>{@code -Dendings.rows=REGEX} selects rows.
 */
@ExtendWith(LockstepExtension.class)
@InGroup(Group.CLIENT_FAULTS)
@Isolated
class EndingsIT {
  private static final Path HOME =
      Path.of(System.getProperty("lockstep.home")).toAbsolutePath().normalize();
  private static final Path FILES = HOME.resolve("system-tests/src/test/resources/endings");

  @TempDir private Path folder;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void eachEndingIsSafeAndAsInTheTable(LockstepNode node) throws Exception {
    Map<String, Row> expected = new LinkedHashMap<>();
    for (Row row : Row.read(FILES.resolve("table.txt"))) {
      expected.put(row.key(), row);
      if (row.client().equals("shell")) { // The static program must end as the shell's does.
        Row same = new Row("static", row.form(), row.ending(), row.results());
        expected.put(same.key(), same);
      }
    }
    expected
        .keySet()
        .removeIf(Pattern.compile(System.getProperty("endings.rows", "")).asPredicate().negate());
    assertFalse(expected.isEmpty(), "endings.rows matches no row");
    StringJoiner faults = new StringJoiner("\n");
    for (Row found : observe(node, expected.values())) {
      Row wanted = Objects.requireNonNull(expected.get(found.key()));
      if (found.isUnsafe() || !found.equals(wanted)) {
        faults.add("table:  " + wanted).add((found.isUnsafe() ? "unsafe: " : "found:  ") + found);
      }
    }
    assertEquals("", faults.toString());
  }

  private List<Row> observe(LockstepNode node, Collection<Row> rows) throws Exception {
    Map<String, List<String>> commands = commands();
    List<Row> found = new ArrayList<>();
    try (Lockstep rival = node.connect();
        ExecutorService pool = Executors.newFixedThreadPool(48)) {
      List<Callable<Row>> runs = new ArrayList<>();
      for (Row row : rows) {
        List<String> command = Objects.requireNonNull(commands.get(row.client()));
        runs.add(() -> {
          try (LockstepFaults faults = node.faults()) {
            return new EndingRun(row, rival, faults).observe(folder, command);
          } catch (AssertionError | RuntimeException e) {
            return new Row(row.client(), row.form(), row.ending(), List.of(e.toString()));
          }
        });
      }
      for (Future<Row> run : pool.invokeAll(runs)) {
        found.add(run.get());
      }
    }
    return found;
  }

  private Map<String, List<String>> commands() throws Exception {
    Path clients = HOME.resolve("clients");
    List<String> node = NodeJs.command(clients + "/node/target/test/endings.js");
    Go.NEWEST.run(folder, "go -C '" + clients + "/go' build -o \"$PWD\" ./internal/endings");
    List<String> python = List.of("PYTHONPATH=" + clients + "/python/src");
    String script = Python.CLIENT + "/tests/endings.py";
    Path classes =
        Path.of(EndingsMain.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    String classPath = clients + "/cli/target/lib/*:" + classes;
    String java = System.getProperty("java.home") + "/bin/java";
    return Map.of(
        "java",
            List.of(
                java,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                classPath,
                EndingsMain.class.getName()),
        "python", Python.command(python, script, "blocking"),
        "asyncio", Python.command(python, script, "asyncio"),
        "go", List.of(folder + "/endings"),
        "node", node,
        "shell", List.of("bash", FILES + "/endings.bash", HOME + "/bin/lockstep"),
        "static", List.of("bash", FILES + "/endings.bash", Runner.STATIC.path()));
  }
}
