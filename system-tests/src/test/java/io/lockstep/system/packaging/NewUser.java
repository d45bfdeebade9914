package io.lockstep.system.packaging;

import io.lockstep.ops.stall.Stalls;
import io.lockstep.raft.peer.Ports;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestJvmOptions;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Runs scripts with an empty home, and with none of the variables of this process. */
final class NewUser {
  private final Path home;
  private final Map<String, String> variables = new TreeMap<>();

  NewUser(Path home) {
    this.home = home;
    set("HOME", home).set("PATH", "/usr/bin:/bin");
    set("LOCKSTEP_JAVA_OPTS", TestJvmOptions.TEXT).set(Stalls.VARIABLE, Stalls.THRESHOLD);
  }

  void removeJavaFromPath() throws IOException, InterruptedException {
    run("mkdir .bin; find /usr/bin /bin/ -mindepth 1 ! -name 'java*' -exec ln -sf -t .bin {} +");
    set("PATH", home.resolve(".bin"));
  }

  /** Sets a variable for all later scripts. */
  NewUser set(String name, Object value) {
    variables.put(name, value.toString());
    return this;
  }

  /** Runs a bash script in the home folder, and returns its output. No command of it may fail. */
  String run(String script) throws IOException, InterruptedException {
    try (Program program = start(script)) {
      return program.ok();
    }
  }

  /** Starts a bash script in the home folder. It ends at the first command that fails. */
  Program start(String script) throws IOException {
    return start(List.of("/bin/bash", "-euo", "pipefail", "-c", script));
  }

  Program start(List<String> command) throws IOException {
    List<String> arguments = environment();
    arguments.addAll(command);
    return new Program(home, Path.of("/usr/bin/env"), arguments);
  }

  static void killWithChildren(Program program) {
    List<ProcessHandle> children =
        ProcessHandle.of(program.pid()).stream().flatMap(ProcessHandle::descendants).toList();
    children.forEach(ProcessHandle::destroyForcibly);
    program.close();
  }

  /** Starts an empty node with this launcher, and names it in {@code LOCKSTEP_ENDPOINTS}. */
  TestNodeProcess startNode(Path launcher) throws IOException {
    int port = Ports.freeWithPeers(1);
    List<String> start = new ArrayList<>(List.of("/usr/bin/env"));
    environment().stream().filter(word -> !word.contains("_ENDPOINTS=")).forEach(start::add);
    start.addAll(List.of("LOCKSTEP_SEGMENT_MIB=12", launcher.toString()));
    TestNodeProcess node =
        new TestNodeProcess("n1", port, port + 100, Files.createTempDirectory(home, "node"))
            .alone()
            .release(arguments -> {
              ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(start));
              builder.command().addAll(arguments);
              return builder.redirectErrorStream(true);
            });
    set("LOCKSTEP_ENDPOINTS", node.uri(""));
    return node.start();
  }

  private List<String> environment() {
    List<String> words = new ArrayList<>(List.of("-i"));
    variables.forEach((name, value) -> words.add(name + "=" + value));
    return words;
  }
}
