package io.lockstep.system.packaging;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The sources that the running build uses. */
final class Checkout {
  static final Path TOP =
      Path.of(System.getProperty("lockstep.home", "..")).toAbsolutePath().normalize();
  static final String VERSION = property("revision");

  /** The JDK that builds these sources and runs the tests. */
  static final Path JDK = Path.of(System.getProperty("java.home"));

  /** The folder into which {@code .ci/install} installs twine. */
  static final Path TOOLS = Path.of("/opt/lockstep-tests/release-tools/bin");

  private Checkout() {}

  /** Returns a property of {@code pom.xml}. */
  static String property(String name) {
    Pattern element = Pattern.compile(Pattern.quote("<" + name + ">") + "(.*?)<");
    return element.matcher(read("pom.xml")).results().findFirst().orElseThrow().group(1);
  }

  static String read(String file) {
    try {
      return Files.readString(TOP.resolve(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
