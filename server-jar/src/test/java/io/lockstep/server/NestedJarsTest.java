package io.lockstep.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NestedJarsTest {
  @TempDir Path top;

  @Test
  void twoBuildsOfALibraryShareTheCacheAndACutFileIsReplaced() throws IOException {
    Path first = unpack("one");
    assertEquals("two", Files.readString(unpack("two")));
    assertEquals("one", Files.readString(first));

    Files.writeString(first, "o");
    assertEquals(first, unpack("one"));
    assertEquals("one", Files.readString(first));
  }

  @Test
  void unusableCacheIsReplacedByATemporaryFolder() throws IOException {
    Files.createFile(top.resolve("cache"));

    assertEquals("one", Files.readString(unpack("one")));
  }

  private Path unpack(String content) throws IOException {
    Path jar = Files.createTempFile(top, "lockstep", ".jar");
    try (var zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      zip.putNextEntry(new ZipEntry("META-INF/lockstep/server/other.jar"));
      zip.putNextEntry(new ZipEntry("META-INF/lockstep/cli/library.jar"));
      zip.write(content.getBytes(UTF_8));
    }
    return new NestedJars(jar, top.resolve("cache")).unpack("cli", name -> true).getFirst();
  }
}
