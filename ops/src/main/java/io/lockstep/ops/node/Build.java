package io.lockstep.ops.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;

/** The version and the commit that the build wrote into the jar. */
public final class Build {
  private Build() {}

  /** Empty if the program does not run from a jar. */
  public static String version() {
    return Objects.requireNonNullElse(Build.class.getPackage().getImplementationVersion(), "");
  }

  /** Empty if the sources came neither from Git nor from an archive that Git made. */
  public static String commit() {
    try (InputStream file = Build.class.getResourceAsStream("commit.txt")) {
      return file == null ? "" : new String(file.readAllBytes(), UTF_8).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
