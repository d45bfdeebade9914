package io.lockstep.server;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Copies the libraries out of the runnable jar, because Java loads no jar within a jar. */
record NestedJars(Path jar, Path cache) {
  /** The folder of the launcher's class caches. */
  static Path cacheFolder(Map<String, String> environment) {
    String own = environment.getOrDefault("LOCKSTEP_CACHE", "");
    String common = environment.getOrDefault("XDG_CACHE_HOME", "");
    if (!own.isEmpty()) {
      return Path.of(own);
    } else if (!common.isEmpty()) {
      return Path.of(common, "lockstep");
    }
    // A user without an account has the home "?", which must not appear in the current folder.
    String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
    return Path.of("/").resolve(home).resolve(".cache/lockstep");
  }

  /** Returns the wanted libraries of a program. Without a usable cache, they are temporary. */
  List<Path> unpack(String program, Predicate<String> wanted) throws IOException {
    try {
      return unpackTo(ownFolder(), program, wanted);
    } catch (IOException unusable) {
      Path folder = Files.createTempDirectory("lockstep-libraries");
      folder.toFile().deleteOnExit();
      List<Path> files = unpackTo(folder, program, wanted);
      files.forEach(file -> file.toFile().deleteOnExit());
      return files;
    }
  }

  /** The JVM executes these files. Under sudo, the home can be that of another user. */
  private Path ownFolder() throws IOException {
    Path folder = Files.createDirectories(cache.resolve("libraries"));
    Path probe = Files.createTempFile(folder, "owner", ".new");
    try {
      if (!Files.getOwner(probe).equals(Files.getOwner(folder))) {
        throw new IOException(folder + " belongs to another user");
      }
      return folder;
    } finally {
      Files.delete(probe);
    }
  }

  /** The checksum in each name lets all versions and builds share one folder. */
  private List<Path> unpackTo(Path folder, String program, Predicate<String> wanted)
      throws IOException {
    String prefix = "META-INF/lockstep/" + program + "/";
    List<Path> files = new ArrayList<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        String name = entry.getName().substring(entry.getName().lastIndexOf('/') + 1);
        if (entry.getName().startsWith(prefix) && name.endsWith(".jar") && wanted.test(name)) {
          Path file = folder.resolve(Long.toHexString(entry.getCrc()) + "-" + name);
          if (file.toFile().length() != entry.getSize()) {
            copy(zip, entry, Files.createTempFile(folder, name, ".new"), file);
          }
          files.add(file);
        }
      }
    }
    return files;
  }

  /** Other processes may unpack the same file now, and must never see a part of it. */
  private static void copy(ZipFile zip, ZipEntry entry, Path unfinished, Path file)
      throws IOException {
    try (InputStream in = zip.getInputStream(entry)) {
      Files.copy(in, unfinished, StandardCopyOption.REPLACE_EXISTING);
      Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(unfinished);
    }
  }
}
