package io.lockstep.ops.up;

import io.lockstep.raft.os.LoopbackTrust;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Starts this program again: through {@code bin/lockstep}, or from the runnable jar.
 *
 * @param shown the command that a user types for it
 */
record NodeLauncher(List<String> command, String shown, boolean isJar) {
  /** Returns nothing if neither the script nor the jar has started this process. */
  static Optional<NodeLauncher> ofProcess() {
    String jar = System.getProperty("lockstep.runnableJar");
    String script = System.getProperty("lockstep.launcher");
    if (jar != null) {
      String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      return Optional.of(new NodeLauncher(jarCommand(java, jar), show(java, "-jar", jar), true));
    }
    return Optional.ofNullable(script)
        .map(file -> new NodeLauncher(List.of(file), show(file), false));
  }

  private static String show(String... words) {
    return System.getProperty("lockstep.up.command", quote(List.of(words)));
  }

  private static List<String> jarCommand(String java, String jar) {
    String options = System.getenv().getOrDefault("LOCKSTEP_JAVA_OPTS", "");
    List<String> words = new ArrayList<>(List.of(java));
    words.addAll(List.of("-XX:+ExitOnOutOfMemoryError", "--sun-misc-unsafe-memory-access=allow"));
    Pattern.compile("\\S+").matcher(options).results().forEach(word -> words.add(word.group()));
    words.addAll(List.of("-jar", jar));
    return words;
  }

  /** Creates the class cache, if the script needs one, and returns the exit status. */
  int prepare() throws IOException, InterruptedException {
    return isJar ? 0 : builder(List.of("prepare", "--quick")).inheritIO().start().waitFor();
  }

  Process start(List<String> arguments, Path log) throws IOException {
    ProcessBuilder builder = builder(arguments).redirectErrorStream(true);
    Process process =
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
    process.getOutputStream().close();
    return process;
  }

  private ProcessBuilder builder(List<String> arguments) {
    ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(command));
    builder.command().addAll(arguments);
    builder.environment().put(LoopbackTrust.VARIABLE, "1");
    if (isJar) {
      String heap = builder.environment().remove("LOCKSTEP_HEAP");
      builder.command().add(1, heapOption(heap == null || heap.isBlank() ? "1g" : heap));
    }
    return builder;
  }

  /** Accepts the spellings of {@code bin/lockstep}, such as 1GiB and 512 MB. */
  static String heapOption(String heap) {
    String size = heap.replaceAll("\\s", "").toLowerCase(Locale.ROOT);
    if (!size.matches("([0-9]+[kmgt]|[0-9]{9,})i?b?")) {
      throw new IllegalArgumentException(
          "LOCKSTEP_HEAP is '" + heap + "': give a size such as 512m or 4g");
    }
    return "-Xmx" + size.replaceAll("[ib]", "");
  }

  /** The line that a user can paste into a shell. */
  String commandLine(List<String> arguments) {
    String trust = LoopbackTrust.knowsOwners() ? "" : LoopbackTrust.VARIABLE + "=1 ";
    return trust + shown + " " + quote(arguments);
  }

  private static String quote(List<String> words) {
    return words.stream()
        .map(word -> word.replaceAll("[\t !\"$&'()*,;<>?\\[\\\\\\]^`{|}]", "\\\\$0"))
        .map(word -> word.replace("\n", "'\n'"))
        .collect(Collectors.joining(" "));
  }
}
