package io.lockstep.system.clients.java;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Lockstep;
import java.io.File;
import java.util.Collections;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;

class ClientJarIT {
  /** So no version of HttpCore in an application can clash with the client's. */
  @Test
  void jarNeitherHasNorUsesAClassUnderApachesName() throws Exception {
    File file =
        new File(Lockstep.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    try (JarFile jar = new JarFile(file)) {
      assertNotNull(jar.getEntry("META-INF/NOTICE"));
      for (JarEntry entry : Collections.list(jar.entries())) {
        if (entry.getName().endsWith(".class")) {
          String content = new String(jar.getInputStream(entry).readAllBytes(), ISO_8859_1);
          assertTrue(entry.getName().startsWith("io/lockstep/client/"), entry.getName());
          assertFalse(content.contains("org/apache/"), entry.getName());
        }
      }
    }
  }
}
