package io.lockstep.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepFaults;
import io.lockstep.raft.peer.Ports;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the runnable jar, with only BusyBox's tools on the PATH. */
@ExtendWith(LockstepExtension.class)
class PortableIT {
  private static final Path JAR =
      Checkout.TOP.resolve("server-jar/target/lockstep-server-" + Checkout.VERSION + ".jar");
  private static final String LOCKSTEP =
      "\"$JAVA_HOME/bin/java\" -XX:TieredStopAtLevel=1 -jar \"$JAR\" ";

  /** Both processes outlive SIGTERM. */
  private static final String STUBBORN =
      """
      sh -c '(trap "" TERM; exec sleep 600) & trap "echo term" TERM; echo began; wait; wait'
      """;

  @TempDir Path home;
  private NewUser user;

  @BeforeEach
  void createUser(LockstepFaults faults) throws Exception {
    Tools.require("busybox", "busybox");
    user = new NewUser(home).set("JAR", JAR).set("TOP", Checkout.TOP).set("TMPDIR", home);
    user.run("mkdir tools; cp /bin/busybox .; ./busybox --install -s tools");
    user.set("PATH", home.resolve("tools")).set("JAVA_HOME", System.getProperty("java.home"));
    user.set("LOCKSTEP_ENDPOINTS", faults.endpoint());
  }

  @Test
  void upAndTheExamplesOfTheReadmeWorkOnAnotherSystem() throws Exception {
    String script =
        """
        rm tools/uname; printf '#!/bin/sh\\necho Darwin' > tools/uname; chmod +x tools/uname
        ln -s /bin/bash /usr/bin/curl /usr/bin/python3 tools
        mkdir -p copy/{docs,packaging,server-jar/target,clients/{python,cli/target}}; cd copy
        for file in bin pom.xml {.,docs}/README.md packaging/try-readme clients/python/src \\
          clients/cli/target/lib
        do cp -r "$TOP/$file" "$file"; done
        cp "$JAR" server-jar/target
        LOCKSTEP_JAVA_OPTS+=' -Dos.name=Darwin' sh packaging/try-readme "$PORT" 2>&1
        """;

    String output = user.set("PORT", Ports.freeWithPeers(3)).run(script);

    assertTrue(output.endsWith("The four examples have passed.\n"), output);
    assertEquals(
        1, output.lines().filter(line -> line.contains("no guard process stops")).count(), output);
    assertTrue(output.contains("on Darwin only for development and tests"), output);
    assertFalse(output.contains("Z ERROR "), output);
  }

  @Test
  void jarHasNoClassOfALibraryAndNoNativeCode() throws Exception {
    String script =
        """
        unzip -q "$JAR"
        find . -name '*.class' ! -path './io/lockstep/server/*'
        for jar in META-INF/lockstep/*/*.jar; do unzip -l "$jar"; done | sed -n '/[.]so$/p'
        """;
    assertEquals("", user.run(script));
  }

  @Test
  void commandGetsItsInputArgumentsAndTokenAndGivesItsStatus() throws Exception {
    String command =
        """
        lock jar/io -- sh -c 'cat; echo "$0 $LOCKSTEP_LOCK_NAME $LOCKSTEP_LOCK_TOKEN"; exit 7' \\
          $'\\xc3\\xa4\\'' <<< input || echo $?
        """;
    assertLinesMatch(
        Stream.of("input", "ä' jar/io \\d+", "7"), user.run(LOCKSTEP + command).lines());
  }

  @Test
  void commandAndItsChildEndAfterACut(LockstepFaults faults) throws Exception {
    try (Program lock = user.start("exec " + LOCKSTEP + "lock jar/cut --ttl 10s -- " + STUBBORN)) {
      List<ProcessHandle> processes = descendantsAfterBegin(lock);
      faults.cutOff();

      assertEquals(76, lock.awaitStatus(), lock.log());
      assertEquals("began\nterm\n", lock.output());
      assertTrue(processes.stream().noneMatch(PortableIT::runs));
    }
  }

  @Test
  void commandIsKilledAfterAForcedRelease(LockstepFaults faults) throws Exception {
    try (Program lock = user.start("exec " + LOCKSTEP + "lock jar/forced -- " + STUBBORN)) {
      List<ProcessHandle> processes = descendantsAfterBegin(lock);
      faults.revokeLock("jar/forced");

      lock.failsWith("and killed the command");
      assertTrue(processes.stream().noneMatch(PortableIT::runs));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock jar/kill", "shard jar-kill --count 1"})
  void sigkillOfTheJvmEndsTheCommandAndItsChild(String command) throws Exception {
    try (Program run = user.start("exec " + LOCKSTEP + command + " -- " + STUBBORN)) {
      List<ProcessHandle> processes = descendantsAfterBegin(run);

      ProcessHandle.of(run.pid()).orElseThrow().destroyForcibly();

      Program.until("both end", () -> processes.stream().noneMatch(PortableIT::runs));
    }
  }

  @ParameterizedTest
  @CsvSource({"lock jar/term,began", "shard jar-term --count 1,began 0"})
  void sigtermEndsTheCommand(String command, String output) throws Exception {
    String work = " -- sh -c 'sleep 600 & echo began $LOCKSTEP_SHARD; wait'";
    try (Program run = user.start("exec " + LOCKSTEP + command + work)) {
      List<ProcessHandle> processes = descendantsAfterBegin(run);

      assertEquals(143, run.stop().awaitStatus(), run.log());
      assertEquals(output + "\n", run.output());
      assertTrue(processes.stream().noneMatch(PortableIT::runs));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"\"$JAVA_HOME/bin/java\" -cp \"$KIT\" Tests.java", "/usr/bin/python3 -B tests.py"})
  void killedTestRunLeavesNoNodeAndNoData(String tests) throws Exception {
    Files.writeString(
        home.resolve("Tests.java"),
        """
        void main() throws Exception {
          io.lockstep.junit.LockstepNode.start();
          IO.println("began");
          Thread.currentThread().join();
        }
        """);
    Files.writeString(
        home.resolve("tests.py"),
        """
        import lockstep.testing, signal
        node = lockstep.testing.Node()
        print("began", flush=True)
        signal.pause()
        """);
    Path data = Files.createDirectory(home.resolve("data"));
    Path clients = Checkout.TOP.resolve("clients");
    user.set("KIT", JAR + ":" + clients + "/junit/target/classes:" + clients + "/cli/target/lib/*");
    user.set("LOCKSTEP_JAR", JAR).set("PYTHONPATH", clients.resolve("python/src"));
    user.set("TMPDIR", data).set("JDK_JAVA_OPTIONS", "-Djava.io.tmpdir=" + data);
    Supplier<Integer> folders =
        () -> data.toFile().list((_, name) -> name.startsWith("lockstep")).length;
    List<ProcessHandle> processes;
    try (Program run = user.start("exec env -u LOCKSTEP_ENDPOINTS " + tests)) {
      processes = descendantsAfterBegin(run);
      assertEquals(1, folders.get());
    }

    Program.until("the node ends", () -> processes.stream().noneMatch(PortableIT::runs));
    Program.until("its data is deleted", () -> folders.get() == 0);
  }

  private static List<ProcessHandle> descendantsAfterBegin(Program program) {
    program.awaitOutput("began");
    List<ProcessHandle> found =
        ProcessHandle.of(program.pid())
            .orElseThrow()
            .descendants()
            .filter(process -> !process.info().commandLine().orElse("").contains("kill -s STOP"))
            .toList();
    assertEquals(2, found.size(), found::toString);
    return found;
  }

  /** A zombie has no program. */
  private static boolean runs(ProcessHandle process) {
    return process.isAlive() && process.info().command().isPresent();
  }
}
