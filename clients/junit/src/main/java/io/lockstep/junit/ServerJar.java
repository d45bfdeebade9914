package io.lockstep.junit;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** The runnable jar that this library brings as a dependency. */
final class ServerJar {
  private ServerJar() {}

  /** Returns the command that runs the jar, and moves the heap from the variables into it. */
  static List<String> command(Map<String, String> environment) throws IOException {
    String jar = find(ServerJar.class.getClassLoader()).toString();
    List<String> words = new ArrayList<>(List.of(java(jar), "-XX:TieredStopAtLevel=1"));
    words.addAll(List.of("-XX:+ExitOnOutOfMemoryError", "--sun-misc-unsafe-memory-access=allow"));
    String heap = environment.remove("LOCKSTEP_HEAP");
    if (heap != null && !heap.isBlank()) {
      words.add(heapOption(heap));
    }
    String options = environment.getOrDefault("LOCKSTEP_JAVA_OPTS", "");
    Pattern.compile("\\S+").matcher(options).results().forEach(word -> words.add(word.group()));
    words.addAll(List.of("-jar", jar));
    return words;
  }

  /** Accepts the spellings of {@code bin/lockstep}, such as 1GiB and 512 MB. */
  static String heapOption(String heap) {
    String size = heap.replaceAll("\\s", "").toLowerCase(Locale.ROOT);
    if (!size.matches("([0-9]+[kmgt]|[0-9]{9,})i?b?")) {
      throw new IllegalStateException(
          "LOCKSTEP_HEAP is '" + heap + "': give a size such as 512m or 4g");
    }
    return "-Xmx" + size.replaceAll("[ib]", "");
  }

  static Path find(ClassLoader loader) {
    try {
      Class<?> main = Class.forName("io.lockstep.server.Main", false, loader);
      return Path.of(main.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (ClassNotFoundException | URISyntaxException e) {
      throw new IllegalStateException(
          "Lockstep's server is not on the PATH: install it, or set LOCKSTEP_HOME or the system"
              + " property lockstep.home to the folder that contains bin/lockstep, or add the"
              + " dependency io.lockstep:lockstep-server",
          e);
    }
  }

  /** The jar itself runs on the Java of the tests, and finds one for the server. */
  private static String java(String jar) throws IOException {
    String own = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder builder = new ProcessBuilder(own, "-XX:-UsePerfData", "-jar", jar, "java");
    // The JVM would print these.
    List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
        .forEach(builder.environment()::remove);
    Process search = builder.redirectErrorStream(true).start();
    try (BufferedReader output = search.inputReader()) {
      List<String> lines = output.lines().toList();
      if (search.onExit().join().exitValue() != 0) {
        throw new IllegalStateException(String.join("\n", lines));
      }
      return lines.get(lines.size() - 1);
    }
  }
}
