package io.lockstep.system.upgrade;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Creates replicas that run the state machine of the last release in this JVM. */
final class ReleasedReplicas {
  private static final String REPLICA = "io.lockstep.system.upgrade.ReleasedReplica";
  private static final Map<Release, Class<?>> TYPES = new ConcurrentHashMap<>();

  private ReleasedReplicas() {}

  static Replica create() {
    try {
      Class<?> type = TYPES.computeIfAbsent(Release.LAST, ReleasedReplicas::compile);
      return (Replica) type.getConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Compiles the class {@code ReleasedReplica}, and links it against the jars of the release. */
  private static Class<?> compile(Release release) {
    try (Stream<Path> libraries = Files.list(release.serverLibraries())) {
      List<Path> jars = libraries.sorted().toList();
      Path classes = Files.createTempDirectory(Path.of("target"), "released-replica");
      Path shared =
          Path.of(Replica.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      String classPath =
          Stream.concat(jars.stream(), Stream.of(shared))
              .map(Path::toString)
              .collect(Collectors.joining(File.pathSeparator));
      List<String> options = List.of("-proc:none", "-d", classes.toString(), "-cp", classPath);
      JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
      if (!compiler.getTask(null, null, null, options, null, List.of(source(release))).call()) {
        throw new IllegalStateException(REPLICA + " does not compile against " + release);
      }
      List<URL> places = new ArrayList<>(List.of(classes.toUri().toURL()));
      for (Path jar : jars) {
        places.add(jar.toUri().toURL());
      }
      return Class.forName(
          REPLICA, true, new URLClassLoader(places.toArray(URL[]::new), new Libraries()));
    } catch (IOException | URISyntaxException | ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }

  private static JavaFileObject source(Release release) throws IOException {
    String text = release.read("ReleasedReplica.source");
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
