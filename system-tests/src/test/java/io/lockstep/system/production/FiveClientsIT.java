package io.lockstep.system.production;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Grant;
import io.lockstep.client.Lockstep;
import io.lockstep.system.clients.gonode.Go;
import io.lockstep.system.clients.gonode.NodeJs;
import io.lockstep.system.clients.python.Python;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.hosts.NetworkHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Each client waits for one lock on a host of its own, works until it must stop, and needs a second
 * for that. All append to one file, whose order shows an overlap without any clock.
 */
@Isolated
class FiveClientsIT {
  private static final Path HOLDERS = Path.of("src/test/resources/holders").toAbsolutePath();
  private static final String LOCK = "app/job";

  @TempDir Path folder;
  private final List<Program> programs = new ArrayList<>();

  @Test
  void cutOffHolderOfEachClientStopsBeforeTheNextBegins() throws Exception {
    Map<String, List<String>> commands = commands();
    Files.createFile(folder.resolve("work"));
    try (TestBed bed = new TestBed(Settings.DEFAULT, folder)) {
      Map<String, NetworkHost> hosts = new HashMap<>();
      for (var client : commands.entrySet()) {
        hosts.put(client.getKey(), start(bed, client.getKey(), client.getValue()));
      }
      for (int turn = 0; turn < commands.size(); turn++) {
        String begin = awaitLine(2 * turn);
        NetworkHost holder = Objects.requireNonNull(hosts.remove(begin.split(" ", -1)[1]), begin);
        if (hosts.isEmpty()) {
          start(bed, "successor", Objects.requireNonNull(commands.get("go")));
        }
        replaceLeader(bed, turn % 2 == 0);
        assertEquals(begin, lines().getLast(), "the holder must survive a change of the leader");

        bed.cluster.hosts().unplug(holder);

        assertEquals(begin.replace("begin", "end"), awaitLine(2 * turn + 1), "an overlap");
        assertTrue(token(awaitLine(2 * turn + 2)) > token(begin), lines()::toString);
      }
    } finally {
      System.out.println(lines());
      for (Program program : programs) {
        System.out.println(program.log());
        program.close();
      }
    }
  }

  private Map<String, List<String>> commands() throws Exception {
    String java = System.getProperty("java.home") + "/bin/java";
    String classPath = System.getProperty("java.class.path");
    return Map.of(
        "go", List.of(Go.OLDEST.build(folder, "-race " + HOLDERS + "/holder.go")),
        "node", NodeJs.command(HOLDERS + "/holder.cjs", NodeJs.CLIENT.toString()),
        "python", Python.command(List.of(certificates()), HOLDERS + "/holder.py"),
        "java",
            List.of(java, "-XX:TieredStopAtLevel=1", "-cp", classPath, JavaHolder.class.getName()),
        "shell",
            List.of(
                Launcher.PATH.toString(),
                "lock",
                LOCK,
                "--wait=1h",
                "--",
                "sh",
                HOLDERS + "/holder.sh"));
  }

  private String certificates() {
    return "LOCKSTEP_CERTS=" + folder.resolve(Application.USER);
  }

  private NetworkHost start(TestBed bed, String name, List<String> command) throws IOException {
    List<String> urls =
        bed.cluster.nodes.stream().map(node -> node.id + ".example:" + node.clientPort).toList();
    List<String> all = new ArrayList<>(List.of("sh", "-c", "exec env \"$@\" >> work", name));
    all.addAll(List.of(certificates(), "LOCKSTEP_ENDPOINTS=" + String.join(",", urls)));
    all.addAll(command);
    NetworkHost host = bed.cluster.hosts().addClientHost(name);
    programs.add(Program.on(host, folder, all));
    return host;
  }

  private static void replaceLeader(TestBed bed, boolean kill) throws Exception {
    FaultyCluster cluster = bed.cluster;
    bed.repair();
    TestNodeProcess leader = cluster.leader();
    if (kill) {
      leader.kill9();
    } else {
      cluster.split(List.of(leader), cluster.local.except(leader));
    }
    // The fault lasts for a TTL, so the holder and the waiters must renew during it.
    Pause.of(Duration.ofSeconds(15));
  }

  private String awaitLine(int index) throws IOException {
    Program.until("line " + index + " of the holders", () -> lines().size() > index);
    return lines().get(index);
  }

  private List<String> lines() throws IOException {
    return Files.readAllLines(folder.resolve("work"));
  }

  private static long token(String line) {
    return Long.parseLong(line.split(" ", -1)[2]);
  }

  static final class JavaHolder {
    public static void main(String[] arguments) throws InterruptedException {
      try (Lockstep client = Lockstep.builder().withoutLogging().build()) {
        client.lock(LOCK).run(Duration.ofHours(1), JavaHolder::work);
      }
    }

    private static void work(Grant grant) throws InterruptedException {
      System.out.println("begin java " + grant.token());
      try {
        new CountDownLatch(1).await();
      } catch (InterruptedException stop) {
        Pause.of(Duration.ofSeconds(1));
        System.out.println("end java " + grant.token());
      }
    }
  }
}
