package io.lockstep.system.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.NodeLogs;
import io.lockstep.system.harness.hosts.Network;
import io.lockstep.system.harness.hosts.NetworkHost;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of the pages "Run a cluster on three machines", "Control access", "Add, remove
 * and replace members", "Back up and restore" and "Restore a cluster" verbatim. The first line of
 * each block names the machine that runs it.
 */
@InGroup(Group.PACKAGING)
class ThreeMachinesIT {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final String RUN = "run-on-three-machines.md";
  private static final String ACCESS = "control-access.md";
  private static final String ALERTS = "respond-to-alerts.md";
  private static final String REPLACE = "change-members.md";
  private static final String BACK_UP = "back-up-and-restore.md";
  private static final String RESTORE = "restore.md";
  private static final String AS_ALICE = " --certs alice --endpoints n2.example:8400";
  private static final String OWN = "own";
  private static final String EXPECTED = "#=> ";
  private static final String CURL =
      "curl -sf --cacert alice/ca.crt --cert alice/tls.crt --key alice/tls.key ";

  /** The first line of a block names the machine. */
  private static final String PLACE = "# on ";

  /** The path prefix of the node's log file and pid file on each host. */
  private static final String NODE = "/var/lockstep";

  private static final List<String> HOSTS = List.of("n1", "n2", "n3");

  private final Map<String, Machine> machines = new TreeMap<>();

  /**
   * A block of commands.
   *
   * @param places the machines on which a user pastes the commands
   * @param answers fragments that the output must contain
   */
  private record Block(List<String> places, String script, List<String> answers) {
    static Block of(List<String> lines) {
      List<String> places =
          switch (lines.getFirst()) {
            case "each host" -> HOSTS;
            case "your own machine" -> List.of(OWN);
            default -> List.of(lines.getFirst().split(" and "));
          };
      List<String> answers =
          lines.stream()
              .filter(line -> line.startsWith(EXPECTED))
              .map(line -> line.substring(EXPECTED.length()))
              .toList();
      return new Block(places, String.join("\n", lines.subList(1, lines.size())), answers);
    }
  }

  @Test
  void commandsOfThePagesWorkWhenPasted(@TempDir Path directory) throws Exception {
    Path programs = Files.createDirectory(directory.resolve("programs"));
    replacePrograms(programs, directory);
    addShop(programs);
    try (Network network = Network.create()) {
      for (String name : List.of(OWN, "n1", "n2", "n3")) {
        start(network.add(name), directory, programs);
      }
      List<Block> setUp = blocks(RUN, "");
      int loss = setUp.indexOf(blocks(RUN, "## 5. Test the loss of a machine").getFirst());
      paste(setUp.subList(0, loss));
      machines.get("n1").run("test -s /opt/lockstep/lockstep.aot");
      controlAccess();
      paste(setUp.subList(loss, setUp.size()));
      start(network.add("n4"), directory, programs);
      install("n4");
      paste(REPLACE, "### Another name");
      assertEquals(
          "green", machines.get(OWN).run(CURL + "https://n4.example:8400/v1/kv/color?raw"));
      String log = machines.get("n4").run("cat " + NODE + ".log");
      assertTrue(log.contains("is ready"), log);
      assertFalse(log.contains("Public DNS"), "only the system's resolver may be used:\n" + log);
      checkLogs();
      restore(directory, programs);
      checkLogs();
      recover();
      checkLogs();
    }
  }

  /** Continues in one shell. The page's last steps are for a cluster in the mode off. */
  private void controlAccess() throws IOException {
    String[] sections = read(ACCESS).split("## Switch it on in production", 2);
    String prometheus =
        """
        scrape="curl -sS --cacert ca/ca.crt --cert prometheus/tls.crt --key prometheus/tls.key"
        $scrape -f https://n1.example:8400/metrics > metrics
        grep -q ^lockstep_raft_term metrics
        $scrape https://n1.example:8400/v1/kv/color | grep forbidden
        """;
    String backup =
        """
        lockstep certs user backup
        lockstep backup run --certs backup --every 1h --to scheduled --once
        """;
    machines
        .get(OWN)
        .run(
            String.join(
                "\n",
                "exec 2>&1; export LOCKSTEP_TIMEOUT=2m",
                checkedScript(sections[0]),
                checkedScript(read(ALERTS)),
                prometheus,
                backup,
                "lockstep auth mode off",
                checkedScript(sections[1]),
                "lockstep auth mode trust-loopback"));
    paste(ACCESS, "## Create the first administrator");
  }

  /** Joins the {@code shell} blocks. A command must succeed, unless the page shows its output. */
  private static String checkedScript(String text) {
    List<String> lines =
        Pattern.compile("(?s)```shell\n(.*?)```")
            .matcher(text)
            .results()
            .flatMap(block -> block.group(1).lines())
            .toList();
    assertFalse(lines.isEmpty(), text);
    StringBuilder script = new StringBuilder("failed=0\n");
    for (String line : lines) {
      script.append(
          line.startsWith(EXPECTED)
              ? "grep -F -e \"" + line.substring(EXPECTED.length()) + "\" out; failed=0\n"
              : "[ $failed = 0 ]; { " + line + "; } > out 2>&1 || failed=1; cat out\n");
    }
    return script + "[ $failed = 0 ]";
  }

  private void checkLogs() {
    String printLog = "[ ! -f NODE.log ] || cat NODE.log".replace("NODE", NODE);
    machines.forEach((name, machine) -> NodeLogs.check(name, machine.run(printLog)));
  }

  /** Restores a backup on a new machine n1, and on n2 and n3, which still have their old data. */
  private void restore(Path directory, Path programs) throws IOException {
    Machine own = machines.get(OWN);
    paste(BACK_UP, "## Take a backup");
    own.run(CURL + "-X PUT https://n2.example:8400/v1/kv/color -d lost");
    own.run("lockstep/bin/lockstep id set orders --next 1001 --max 2147483647" + AS_ALICE);
    own.run("touch open orders refused; setsid shop > /dev/null 2>&1 < /dev/null &");
    awaitLines("orders", 5);
    machines.get("n4").run("poweroff");
    start(machines.get("n1").host, directory, programs);
    install("n1");
    List<Block> runbook = blocks(RESTORE, "");
    int sequences = runbook.indexOf(blocks(RESTORE, "## 8. Continue the sequences").getFirst());
    paste(runbook.subList(0, sequences));
    awaitLines("refused", 1);
    int ordersBefore = lines("orders").size();
    paste(runbook.subList(sequences, runbook.size()));
    assertEquals("green", own.run(CURL + "https://n3.example:8400/v1/kv/color?raw"));
    checkShop(ordersBefore);
  }

  /** Nobody has stopped the shop, and the backup lacks its sequence. */
  private void checkShop(int ordersBefore) {
    awaitLines("orders", ordersBefore + 1);
    List<String> refused = lines("refused");
    awaitLines("orders", ordersBefore + 10);
    machines.get(OWN).run("rm open");
    assertEquals(refused, lines("refused"), "new order numbers fit the column");
    List<String> orders = lines("orders");
    assertEquals(orders.stream().distinct().toList(), orders);
  }

  private List<String> lines(String file) {
    return machines.get(OWN).run("cat " + file).lines().toList();
  }

  private void awaitLines(String file, int count) {
    Awaitility.await(count + " lines in " + file)
        .atMost(Duration.ofMinutes(2))
        .until(() -> lines(file).size() >= count);
  }

  /** The shop's table is the file {@code orders}. Like a column of the type INT, it has 32 bits. */
  private static void addShop(Path programs) {
    Machine.program(
        programs,
        "shop",
        """
        while [ -e open ]; do
          id=$(CURL-m 5 -X POST https://n2.example:8400/v1/ids/orders:next | cut -d '"' -f 4) || id=
          if [ "$id" ] && ((id <= 2147483647)); then
            echo "$id" >> orders
          elif [ "$id" ]; then
            echo "$id" >> refused
          fi
          sleep 0.5
        done
        """
            .replace("CURL", CURL));
    Machine.program(programs, "psql", "echo $(($(sort -n orders | tail -n 1) + 1))\n");
  }

  /** Loses n1 and n3, and repairs the cluster from n2. */
  private void recover() throws IOException {
    Machine own = machines.get(OWN);
    own.run(CURL + "-X PUT https://n2.example:8400/v1/kv/color -d red");
    machines.get("n1").run("systemctl stop lockstep@n1");
    machines.get("n3").run("systemctl stop lockstep@n3");
    paste(BACK_UP, "## A majority is lost for good, and one member is left");
    assertEquals("red", own.run(CURL + "https://n3.example:8400/v1/kv/color?raw"));
  }

  /** Installs the package on a new machine. */
  private void install(String name) throws IOException {
    machines.get(name).run(blocks(RUN, "## 1. Install").getFirst().script());
  }

  /** Runs the commands of a page or a section, and compares their output. */
  private void paste(String page, String heading) throws IOException {
    paste(blocks(page, heading));
  }

  private void paste(List<Block> blocks) {
    for (Block block : blocks) {
      for (String place : block.places()) {
        String said = machines.get(place).run(block.script());
        for (String expected : block.answers()) {
          assertTrue(said.contains(expected), block.script() + "\nanswered\n" + said);
        }
      }
    }
  }

  private void start(NetworkHost host, Path directory, Path programs) throws IOException {
    Path files = Files.createTempDirectory(directory, host.name());
    Machine machine = new Machine(host, files, programs);
    machines.put(host.name(), machine);
    Files.writeString(directory.resolve(host.name() + ".pid"), "" + machine.pid());
    machine.run("cp " + archive() + " .");
  }

  /** Replaces programs that cannot run in a namespace: systemctl, ssh and poweroff. */
  private static void replacePrograms(Path programs, Path directory) {
    // The load of a whole `prepare` would add minutes to the five installations.
    Machine.program(
        programs, "sudo", "[ \"$2\" != prepare ] || exec \"$@\" --quick\nexec \"$@\"\n");
    Machine.program(
        programs,
        "scp",
        """
        target=${!#}
        host=${target%%.example:*}
        pid=$(cat "DIRECTORY/${host#root@}.pid")
        exec cp -r "${@:1:$#-1}" "/proc/$pid/root/${target#*:}"
        """
            .replace("DIRECTORY", directory.toString()));
    Machine.program(
        programs,
        "systemctl",
        """
        if [ "$1" = stop ] || [ "$1" = disable ]; then
          [ -f NODE.pid ] || exit 0
          pid=$(cat NODE.pid)
          kill "$pid"
          while grep -qs '^State:.[^Z]' "/proc/$pid/status"; do sleep 0.1; done
          rm NODE.pid
          exit 0
        fi
        node=${!#}
        node=${node#lockstep@}
        unit=/etc/systemd/system/lockstep@.service
        read -r -a command <<< "$(sed -n 's/^ExecStart=//p' $unit | sed "s/%i/$node/g")"
        state=$(sed -n 's|^StateDirectory=|/var/lib/|p' $unit | sed "s| | /var/lib/|; s/%i/$node/")
        install -d -o lockstep $state
        export STATE_DIRECTORY=${state/ /:} INVOCATION_ID=1
        setsid sh -c 'SYSTEMD_EXEC_PID=$$ exec "$@"' systemd \\
          setpriv --reuid=lockstep --regid=lockstep --clear-groups "${command[@]}" \
          > NODE.log 2>&1 < /dev/null &
        echo $! > NODE.pid
        """
            .replace("NODE", NODE));
    Machine.program(
        programs,
        "poweroff",
        "ip link set eth0 down\nkill -9 \"$(cat NODE.pid)\"\n".replace("NODE", NODE));
  }

  private static Path archive() throws IOException {
    try (DirectoryStream<Path> found =
        Files.newDirectoryStream(ROOT.resolve("ops/target"), "lockstep-*.tar.gz")) {
      List<Path> archives = new ArrayList<>();
      found.forEach(archives::add);
      assertEquals(1, archives.size(), "run mvn package first: " + archives);
      return archives.getFirst();
    }
  }

  private static String read(String page) throws IOException {
    return Files.readString(ROOT.resolve("docs/how-to").resolve(page));
  }

  /** Returns the blocks below {@code heading}, or all blocks of the page if it is empty. */
  private static List<Block> blocks(String page, String heading) throws IOException {
    String text = read(page);
    if (!heading.isEmpty()) {
      String below = text.split(heading + "\n", 2)[1];
      String level = heading.substring(0, heading.indexOf(' '));
      text = below.split("\n" + level + " ", 2)[0];
    }
    String[] parts = text.split("```\n" + PLACE, -1);
    List<Block> blocks = new ArrayList<>();
    for (int i = 1; i < parts.length; i++) {
      blocks.add(Block.of(parts[i].split("```", 2)[0].lines().toList()));
    }
    assertTrue(!blocks.isEmpty(), page + " has commands below '" + heading + "'");
    return blocks;
  }
}
