package io.lockstep.system.packaging;

import static io.lockstep.system.packaging.Checkout.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.ManualRoles;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

/**
 * Runs the bare files of {@code lockstep-run} as a user without a name, in a root that has only
 * certificates and static programs.
 */
@Timeout(900)
class LockstepRunIT {
  private static final Path QEMU = Path.of("/opt/lockstep-tests/qemu-10/qemu-aarch64");

  /** The path that the image has too. */
  private static final String RUN = "/usr/local/bin/lockstep-run";

  /** Both commands print their grant. The planner then waits for a signal. */
  private static final String ROOT =
      """
      mkdir -p root/{app,etc/lockstep,usr/local/bin}
      install "$DIST/lockstep-run-$VERSION-linux-$(dpkg --print-architecture)" "root$RUN"
      cat > command.c << 'END'
      #include <stdio.h>
      #include <stdlib.h>
      #include <unistd.h>
      int main(void) {
        dprintf(1, "%s %s\\n", getenv("LOCKSTEP_LOCK_NAME"), getenv("LOCKSTEP_LOCK_TOKEN"));
        return RESULT;
      }
      END
      gcc -static -DRESULT=0 -o root/app/report command.c
      gcc -static '-DRESULT=pause()' -o root/app/planner command.c
      "$SERVER/bin/lockstep" certs ca --cluster trial
      "$SERVER/bin/lockstep" certs node n1 --host 127.0.0.1
      "$SERVER/bin/lockstep" certs user client
      cp -r client root/etc/lockstep/tls
      chmod -R a+rX root
      """;

  /** Takes the place of binfmt_misc, so that the program can start its second process. */
  private static final String EMULATE =
      """
      install "$QEMU" root/qemu
      install "$DIST/lockstep-run-$VERSION-linux-arm64" root/arm64
      gcc -static -x c -o "root$RUN" - << 'END'
      #include <string.h>
      #include <unistd.h>
      int main(int count, char **given) {
        char *words[64] = {"/qemu", "-0", given[0], "/arm64"};
        memcpy(words + 4, given + 1, count * sizeof *given);
        return execv(words[0], words);
      }
      END
      chmod a+rx "root$RUN"
      """;

  @RegisterExtension final AssembledRelease release = new AssembledRelease();
  @TempDir Path home;
  private final List<Program> programs = new ArrayList<>();
  private NewUser user;
  private String endpoint;

  @BeforeEach
  void createUser() {
    user = release.newUser(home).set("RUN", RUN);
  }

  @AfterEach
  void killPrograms() {
    programs.reversed().forEach(NewUser::killWithChildren);
  }

  @ParameterizedTest
  @CsvSource({"amd64,X86-64", "arm64,AArch64"})
  void fileIsSmallAndStatic(String architecture, String machine) throws Exception {
    Tools.require("readelf", "binutils");
    Path file = release.dist().resolve("lockstep-run-" + VERSION + "-linux-" + architecture);

    String headers = user.set("FILE", file).run("readelf --file-header --segments \"$FILE\"");

    assertTrue(headers.contains(machine) && headers.contains(" LOAD "), headers);
    assertFalse(headers.contains(" INTERP ") || headers.contains(" DYNAMIC "), headers);
    assertTrue(Files.size(file) < 10 << 20, Files.size(file) + " bytes");
  }

  @Test
  void jobRunsUnderALockWithTls() throws Exception {
    createRootAndNode();
    assertLockExcludes();
  }

  @Test
  void jobRunsUnderALockWithTlsOnArm64() throws Exception {
    Program.assumeInstalled(QEMU);
    createRootAndNode();
    user.set("QEMU", QEMU).run(EMULATE);
    assertLockExcludes();
  }

  private void assertLockExcludes() throws Exception {
    Program holder = lock("/app/planner");
    holder.awaitOutput("\n");
    Program refused = lock("/app/report");
    assertEquals(75, refused.awaitStatus(), refused.log());
    assertEquals(143, holder.stop().awaitStatus(), holder.log());

    String output = holder.output() + refused.output() + lock("/app/report").ok();

    assertLinesMatch(Stream.of("job \\d+", "job \\d+"), output.lines());
  }

  private Program lock(String command) throws IOException {
    return enter(
        List.of("LOCKSTEP_CERTS=/etc/lockstep/tls"),
        List.of(RUN, "lock", "job", "--ttl=10m", "--", command));
  }

  @Test
  void cronJobOfTheExampleRunsItsCommand() throws Exception {
    createRootAndNode();
    JsonNode pod = example("cron-job.yaml").at("/spec/jobTemplate/spec/template/spec");
    useRoleOfThePage(pod);

    assertLinesMatch(Stream.of("report \\d+"), start(pod, "10.0.0.7").ok().lines());
    assertTrue(lockstep("jobs show report").contains("0 3 * * *"));
  }

  @Test
  void standbyOfTheExampleHasNoProbeAndTakesOver() throws Exception {
    createRootAndNode();
    JsonNode pod = example("leader.yaml").at("/spec/template/spec");
    useRoleOfThePage(pod);
    assertFalse(pod.toString().contains("Probe"), "the command does not run on a standby");
    List<String> init = words(pod.at("/initContainers/0/command"));
    user.set("FROM", "root" + init.get(1)).set("TO", "root" + init.get(2));
    user.run("mkdir \"$TO\"; " + init.getFirst() + " \"$FROM\" \"$TO\"; chmod -R a+rX root");
    user.run("rm \"$FROM\"; cp root/app/report root/app/healthy; chmod a+rx root/app/healthy");

    Program leader = start(pod, "10.0.0.7");
    leader.awaitOutput("planner ");
    Program standby = start(pod, "10.0.0.8");
    standby.awaitWhileAlive(
        "candidate", () -> lockstep("elections show planner").contains(standby.pid() + "@"));
    assertEquals("", standby.output());
    leader.stop().awaitStatus();

    standby.awaitOutput("planner ");
    assertTrue(lockstep("elections show planner").contains("10.0.0.8:9000"));
  }

  /** Mounts the certificate of the user whose secret the pod names. */
  private void useRoleOfThePage(JsonNode pod) throws IOException, InterruptedException {
    ManualRoles.create("run-in-a-container.md", home, home.resolve("data"));
    String secret = pod.findValue("secretName").asText();
    user.set("NAME", secret.replaceFirst("lockstep-(.*)-tls", "$1"));
    user.run(
        """
        "$SERVER/bin/lockstep" certs user "$NAME"
        install -m 644 "$NAME"/* root/etc/lockstep/tls
        """);
  }

  private static JsonNode example(String name) {
    Object manifest = new Yaml().load(Checkout.read("examples/kubernetes/" + name));
    return new ObjectMapper().valueToTree(manifest);
  }

  private static List<String> words(JsonNode array) {
    List<String> words = new ArrayList<>();
    array.forEach(word -> words.add(word.asText()));
    return words;
  }

  /** Starts the container of a pod that has this address. A slow machine costs it no grant. */
  private Program start(JsonNode pod, String address) throws IOException {
    List<String> variables = new ArrayList<>();
    List<String> command = words(pod.at("/containers/0/command"));
    for (JsonNode variable : pod.at("/containers/0/env")) {
      String name = variable.get("name").asText();
      boolean isAddress = variable.at("/valueFrom/fieldRef/fieldPath").asText().endsWith(".podIP");
      String value = isAddress ? address : variable.get("value").asText();
      variables.add(name + "=" + value);
      command.replaceAll(word -> word.replace("$(" + name + ")", value));
    }
    command.add(command.indexOf("--"), "--ttl=10m");
    if (command.contains("elect")) {
      command.add(command.indexOf("--"), "--check-timeout=10m");
    }
    return enter(variables, command);
  }

  private Program enter(List<String> variables, List<String> command) throws IOException {
    List<String> all = new ArrayList<>(List.of("/usr/bin/env", "-i"));
    all.addAll(variables);
    all.addAll(List.of("LOCKSTEP_ENDPOINTS=" + endpoint, "LOCKSTEP_TIMEOUT=2m"));
    all.addAll(List.of("/usr/sbin/chroot", "--userspec=10001:10001", "root"));
    all.addAll(command);
    programs.add(user.start(all));
    return programs.getLast();
  }

  private void createRootAndNode() throws Exception {
    Tools.requireRoot();
    Tools.require("gcc", "gcc");
    user.run(ROOT);
    List<Integer> ports = LocalCluster.freePorts(2);
    endpoint = "https://127.0.0.1:" + ports.get(0);
    user.set("CLIENT", "127.0.0.1:" + ports.get(0)).set("PEER", "127.0.0.1:" + ports.get(1));
    String node =
        """
        LOCKSTEP_SEGMENT_MIB=12 exec "$SERVER/bin/lockstep" node --id n1 --data data --tls n1 \\
          --client "$CLIENT" --peer "$PEER" --cluster "n1=$PEER"
        """;
    programs.add(user.start(node));
    String asMember = " --certs n1 --timeout 3m --endpoints " + endpoint;
    user.run("\"$SERVER/bin/lockstep\" user put client --roles root" + asMember);
  }

  private String lockstep(String arguments) throws IOException, InterruptedException {
    String options = " --certs client --timeout 3m --endpoints " + endpoint;
    return user.run("\"$SERVER/bin/lockstep\" " + arguments + options);
  }
}
