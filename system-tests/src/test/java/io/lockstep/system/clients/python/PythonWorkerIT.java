package io.lockstep.system.clients.python;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.conformance.Cluster;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs two instances of {@code examples/worker.py} against three nodes. */
class PythonWorkerIT {
  /** The first job that finds the file {@code pause} stops its worker, and stores its pid. */
  private static final String JOB =
      "if mv pause pausing; then kill -STOP $PPID; echo $PPID > pid; mv pid paused; fi 2>&-";

  @TempDir Path folder;

  @InGroup(Group.CLIENT_FAULTS)
  @Test
  void jobRunsOncePerIntervalAndPausedWorkerCannotWrite() throws Exception {
    Python.interpreter();
    try (Cluster cluster = ClientCluster.start(folder.resolve("nodes"), 3);
        Program first = startWorker(cluster, "first");
        Program second = startWorker(cluster, "second")) {
      Program.until("both workers", () -> campaigns(first) && campaigns(second));
      Program.until("a report", () -> !periods("stored", first, second).isEmpty());

      Files.createFile(folder.resolve("pause"));
      Program.until("the pause", () -> Files.exists(folder.resolve("paused")));
      String pid = Files.readString(folder.resolve("paused")).strip();
      Program paused = first.pid() == Long.parseLong(pid) ? first : second;
      Program other = paused.equals(first) ? second : first;
      String unfinished = periods("started", paused).getLast();
      awaitTwoReports(other);
      cluster.kill(cluster.leader());
      awaitTwoReports(other);
      new Program(folder, Path.of("/bin/sh"), List.of("-c", "kill -CONT " + pid)).ok();

      paused.awaitOutput("refused " + unfinished + ": stale-token");
      String key = "/v1/kv/reports/" + unfinished.replace(":", "%3A");
      assertEquals(404, cluster.send(cluster.leader(), "GET", key, "").statusCode());
      other.stop().ok();
      awaitTwoReports(paused);
      paused.stop().ok();
      List<String> started = periods("started", first, second);
      assertEquals(started.stream().distinct().toList(), started);
      assertTrue(started.size() >= 8, started.toString());
    }
  }

  /** The shell becomes the worker, and sends its log to the standard output. */
  private Program startWorker(Cluster cluster, String name) throws IOException {
    String endpoints =
        cluster.endpoints().stream().map(URI::toString).collect(Collectors.joining(","));
    List<String> arguments = new ArrayList<>(List.of("-c", "exec \"$@\" 2>&1", name));
    arguments.addAll(
        Python.command(
            List.of("LOCKSTEP_ENDPOINTS=" + endpoints),
            Python.HOME + "/examples/worker.py",
            "--every=1",
            "--ttl=4",
            "--",
            "sh",
            "-c",
            JOB));
    return new Program(folder, Path.of("/bin/sh"), arguments);
  }

  private static boolean campaigns(Program worker) throws IOException {
    return worker.output().contains("campaigning");
  }

  /** The job of the second report has certainly started after this call. */
  private static void awaitTwoReports(Program worker) throws IOException {
    int before = periods("stored", worker).size();
    worker.awaitWhileAlive("reports", () -> periods("stored", worker).size() >= before + 2);
  }

  private static List<String> periods(String verb, Program... workers) throws IOException {
    List<String> periods = new ArrayList<>();
    for (Program worker : workers) {
      Pattern.compile(" " + verb + " (\\S+Z)\n")
          .matcher(worker.output())
          .results()
          .forEach(match -> periods.add(match.group(1)));
    }
    return periods;
  }
}
