package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Level;
import io.lockstep.system.harness.Launcher;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** A released version. The README next to its files describes how they were made. */
public enum Release implements Launcher.Version {
  FIRST(Level.FIRST),
  SECOND(Level.SECOND),
  THIRD(Level.THIRD),
  FOURTH(Level.FOURTH),
  FIFTH(Level.FIFTH),
  SIXTH(Level.SIXTH),
  SEVENTH(Level.SEVENTH);

  /** The jars of which each release has its own. The fourth needs the present {@code parsers}. */
  private static final Pattern MODULE =
      Pattern.compile("(raft-core|statemachine-kv|service|http-api|etcd-api|zookeeper-api|ops)-.*");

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

  private static final String REPLICA = "io.lockstep.system.upgrade.ReleasedReplica";
  private static final Map<Release, Class<?>> REPLICA_TYPES = new ConcurrentHashMap<>();

  /** The highest level that the release supports. */
  final int level;

  Release(int level) {
    this.level = level;
  }

  /** Opens a file of this release. */
  InputStream open(String name) throws IOException {
    return resource(name).openStream();
  }

  /** Reads a text file of this release. */
  String read(String name) throws IOException {
    try (InputStream in = open(name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Installs the clients of this release, with the other libraries of the present command line. */
  public Path unpackClients(Path folder) throws IOException {
    Path home = folder.resolve("release");
    try (ZipInputStream zip = new ZipInputStream(open("clients.zip"))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = home.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
    assertTrue(home.resolve("bin/lockstep").toFile().setExecutable(true));
    try (DirectoryStream<Path> jars =
        Files.newDirectoryStream(
            Path.of("../clients/cli/target/lib"), "{picocli,jackson,zookeeper}-*")) {
      for (Path jar : jars) {
        Files.copy(jar, home.resolve("lib/cli").resolve(jar.getFileName()));
      }
    }
    return home;
  }

  private URL resource(String name) {
    String path = "/released/" + name().toLowerCase(Locale.ROOT) + "/" + name;
    return Objects.requireNonNull(Release.class.getResource(path), path);
  }

  private URL jar() {
    return resource("lockstep.jar");
  }

  /**
   * A command of the release, not started yet. It uses the libraries of this version, except for an
   * older Vert.x before the sixth release, and no class cache.
   */
  @Override
  public ProcessBuilder command(List<String> arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM_OPTIONS);
    command.addAll(List.of("-cp", classPath(), "io.lockstep.ops.Main"));
    command.addAll(arguments);
    return new ProcessBuilder(command).redirectErrorStream(true);
  }

  private String classPath() throws IOException {
    boolean olderVertx = level < Level.SIXTH;
    try (Stream<Path> libraries = Files.list(Path.of("..", "ops", "target", "lockstep", "lib"))) {
      Path own = Path.of(jar().toURI());
      return Stream.concat(
              olderVertx
                  ? Stream.of(own, Path.of("target", "released-libraries", "*"))
                  : Stream.of(own),
              libraries
                  .filter(jar -> !MODULE.matcher(jar.getFileName().toString()).matches())
                  .filter(jar -> !(olderVertx && jar.getFileName().toString().startsWith("vertx-")))
                  .sorted())
          .map(jar -> jar.toAbsolutePath().toString())
          .collect(Collectors.joining(File.pathSeparator));
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A replica that runs the classes of the release. */
  Replica replica() {
    try {
      return (Replica)
          REPLICA_TYPES
              .computeIfAbsent(this, Release::compileReplica)
              .getConstructor()
              .newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Compiles the class {@code ReleasedReplica}, and links it against the jar of the release. */
  private Class<?> compileReplica() {
    try {
      Path classes = Files.createTempDirectory(Path.of("target"), "released-replica");
      Path shared =
          Path.of(Replica.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      List<String> options =
          List.of(
              "-proc:none",
              "-d",
              classes.toString(),
              "-cp",
              Path.of(jar().toURI()) + File.pathSeparator + shared);
      JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
      boolean compiled =
          compiler.getTask(null, null, null, options, null, List.of(source())).call();
      if (!compiled) {
        throw new IllegalStateException(REPLICA + " does not compile against " + jar());
      }
      URL[] places = {classes.toUri().toURL(), jar()};
      return Class.forName(REPLICA, true, new URLClassLoader(places, new Libraries()));
    } catch (IOException | URISyntaxException | ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }

  private JavaFileObject source() throws IOException {
    String text = read("ReleasedReplica.source");
    URI place = URI.create("string:///" + REPLICA.replace('.', '/') + ".java");
    return new SimpleJavaFileObject(place, JavaFileObject.Kind.SOURCE) {
      @Override
      public CharSequence getCharContent(boolean ignoreEncodingErrors) {
        return text;
      }
    };
  }

  /** The classes that both versions share: the libraries and {@link Replica}. */
  private static final class Libraries extends ClassLoader {
    Libraries() {
      super(Replica.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.startsWith("io.lockstep.") && !name.equals(Replica.class.getName())) {
        throw new ClassNotFoundException(name);
      }
      return super.loadClass(name, resolve);
    }
  }
}
