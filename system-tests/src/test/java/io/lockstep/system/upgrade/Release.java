package io.lockstep.system.upgrade;

import io.lockstep.kv.command.Level;
import io.lockstep.ops.stall.Stalls;
import io.lockstep.system.harness.Launcher;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * The released versions, with their recorded files and their programs. The README next to the files
 * describes both. Tests run only the programs of {@link #LAST}; the others serve to record data.
 */
public enum Release implements Launcher.Version {
  FIRST(Level.FIRST, "6d414a15"),
  SECOND(Level.SECOND, "d4155841"),
  THIRD(Level.THIRD, "f5baffab"),
  FOURTH(Level.FOURTH, "99b9ec34"),
  FIFTH(Level.FIFTH, "ab1f26e2"),
  SIXTH(Level.SIXTH, "8aa4a68a"),
  SEVENTH(Level.SEVENTH, "eb28f70a"),
  EIGHTH(Level.EIGHTH, "c08af5f2"),
  NINTH(Level.NINTH, "6e693671"),
  TENTH(Level.TENTH, "6c598628");

  public static final Release LAST = values()[values().length - 1];

  /** Options for Chronicle Queue, and for a short run. */
  private static final List<String> JVM_OPTIONS =
      List.of(
          "--add-opens=java.base/java.lang=ALL-UNNAMED",
          "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
          "--add-opens=java.base/java.io=ALL-UNNAMED",
          "--add-opens=java.base/java.util=ALL-UNNAMED",
          "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
          "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
          "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-Dchronicle.analytics.disable=true",
          "-Dio.netty.jfr.enabled=false",
          "-Xmx384m",
          "-Xms64m",
          "-XX:TieredStopAtLevel=1");

  /** The highest level that the release supports. */
  final int level;

  final String commit;

  Release(int level, String commit) {
    this.level = level;
    this.commit = commit;
  }

  /** Opens a recorded file. If it is stored with gzip, the stream has the original bytes. */
  InputStream open(String name) throws IOException {
    String path = "/released/" + name().toLowerCase(Locale.ROOT) + "/" + name;
    URL compressed = Release.class.getResource(path + ".gz");
    return compressed == null
        ? Objects.requireNonNull(Release.class.getResourceAsStream(path), path)
        : new GZIPInputStream(compressed.openStream());
  }

  /** Reads a recorded text file. */
  String read(String name) throws IOException {
    try (InputStream in = open(name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** The built checkout of this release. All runs share it, so do not change it. */
  Path checkout() {
    return ReleaseBuild.of(this, "programs");
  }

  /** The folder with the jars of the server. */
  Path serverLibraries() {
    return checkout().resolve("ops/target/lockstep/lib");
  }

  /** The folder with the jars of the command line and the Java client. */
  Path clientLibraries() {
    return checkout().resolve("clients/cli/target/lib");
  }

  /** The content of the npm package. All runs share it, so do not change it. */
  Path nodeClient() {
    return ReleaseBuild.of(this, "node");
  }

  /** The file of the Helm chart. */
  public Path chart() {
    return ReleaseBuild.of(this, "chart").resolve("lockstep-chart-0." + level + ".0.tgz");
  }

  /** Installs the command line as its package does, with the clients for Python and Go. */
  Path installClients(Path folder) throws IOException {
    Path home = folder.resolve("release");
    copy(checkout().resolve("bin/lockstep-cli"), home.resolve("bin/lockstep"));
    copy(clientLibraries(), home.resolve("lib/cli"));
    copy(checkout().resolve("clients/python/src"), home.resolve("python"));
    copy(checkout().resolve("bin/include"), home.resolve("bin/include"));
    copy(checkout().resolve("clients/go"), home.resolve("go"));
    return home;
  }

  /** Copies a file, or a folder with its content. */
  private static void copy(Path source, Path target) throws IOException {
    Files.createDirectories(target.getParent());
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.toList()) {
        Path copy = target.resolve(source.relativize(file));
        Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  /** A command of the release's server, not started yet. It uses no class cache. */
  @Override
  public ProcessBuilder command(List<String> arguments) {
    return serverCommand(serverLibraries().resolve("*").toString(), arguments);
  }

  /** A command of the server that this class path has, without the launcher. */
  public static ProcessBuilder serverCommand(String classPath, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM_OPTIONS);
    command.addAll(List.of("-cp", classPath, "io.lockstep.ops.Main"));
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().remove("LOCKSTEP_JAVA_OPTS"); // Only the launcher applies it.
    builder.environment().putIfAbsent(Stalls.VARIABLE, Stalls.THRESHOLD);
    return builder;
  }
}
