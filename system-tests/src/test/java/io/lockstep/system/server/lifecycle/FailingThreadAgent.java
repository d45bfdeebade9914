package io.lockstep.system.server.lifecycle;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** A Java agent with a thread that throws an exception while the JVM exits. */
public final class FailingThreadAgent {
  static final String MESSAGE = "a thread failed during the exit";

  private FailingThreadAgent() {}

  public static void premain(String marker) {
    Runtime.getRuntime().addShutdownHook(new Thread(() -> markAndFail(Path.of(marker))));
  }

  private static void markAndFail(Path marker) {
    throw new IllegalStateException(marker.toFile().mkdir() ? MESSAGE : "cannot create " + marker);
  }

  /** Returns the JVM option that loads the agent. The thread creates {@code marker} as it fails. */
  static String option(Path marker) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", FailingThreadAgent.class.getName());
    String file = FailingThreadAgent.class.getName().replace('.', '/') + ".class";
    Path jar = marker.resolveSibling("agent.jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
        InputStream code = FailingThreadAgent.class.getResourceAsStream("/" + file)) {
      out.putNextEntry(new JarEntry(file));
      code.transferTo(out);
    }
    return "-javaagent:" + jar + "=" + marker;
  }
}
