package io.lockstep.testing;

import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Shows which classes a program loads, and which JVMs can load them. */
public final class ChildJvm {
  private static final long MINUTES_MAX = 5;

  private ChildJvm() {}

  /**
   * Runs a class in a new JVM, and checks its exit status.
   *
   * @param folder comes first on the class path, so its files hide the resources of the jars
   * @return the output, which includes the names of the loaded classes
   */
  public static String run(Path folder, int status, Class<?> main, String... arguments)
      throws IOException, InterruptedException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder builder =
        new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-verbose:class", main.getName());
    builder.command().addAll(List.of(arguments));
    builder
        .environment()
        .put("CLASSPATH", folder + File.pathSeparator + System.getProperty("java.class.path"));
    Path log = folder.resolve("log");
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      if (!process.waitFor(MINUTES_MAX, TimeUnit.MINUTES)) {
        throw new AssertionError(main.getName() + " did not exit");
      }
    } finally {
      process.destroyForcibly();
    }
    String output = Files.readString(log);
    if (process.exitValue() != status) {
      String messages = output.replaceAll(".*class,load.*\\R", "");
      throw new AssertionError(
          "the status is %d instead of %d: %s".formatted(process.exitValue(), status, messages));
    }
    return output;
  }

  /** Returns the oldest version of Java that can load a top-level class, such as 8. */
  public static int javaVersionOf(Class<?> type) throws IOException {
    try (DataInputStream file =
        new DataInputStream(type.getResourceAsStream(type.getSimpleName() + ".class"))) {
      file.skipNBytes(6);
      return file.readUnsignedShort() - 44; // Java 8 has the major version 52.
    }
  }
}
