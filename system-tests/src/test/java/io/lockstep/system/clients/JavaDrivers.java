package io.lockstep.system.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.system.harness.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** The commands that start the driver of the Java client. */
final class JavaDrivers {
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final Path SOURCES =
      Path.of("../clients/conformance/src/main/java/io/lockstep/conformance");

  private JavaDrivers() {}

  static List<String> onThisJava() {
    return command(Path.of(System.getProperty("java.home")), CLASS_PATH);
  }

  /** Compiles the driver into the folder. Skips the test if Java 17 is missing. */
  static List<String> onJava17(Path folder) throws IOException {
    Path home = Program.java17();
    List<String> arguments = new ArrayList<>(List.of("--release", "17", "-proc:none"));
    arguments.addAll(List.of("-cp", CLASS_PATH, "-d", folder.toString()));
    try (Stream<Path> files = Files.list(SOURCES)) {
      files
          .filter(file -> file.getFileName().toString().matches("(JavaDriver.*|BootClock)\\.java"))
          .forEach(file -> arguments.add(file.toString()));
    }
    arguments.add("src/test/java/io/lockstep/system/clients/JavaDriverMain.java");
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, arguments.toArray(String[]::new));
    assertEquals(0, status, "the driver does not compile for Java 17");
    return command(home, folder + File.pathSeparator + CLASS_PATH);
  }

  private static List<String> command(Path home, String classPath) {
    return List.of(
        home.resolve("bin/java").toString(),
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-cp",
        classPath,
        JavaDriverMain.class.getName());
  }
}
