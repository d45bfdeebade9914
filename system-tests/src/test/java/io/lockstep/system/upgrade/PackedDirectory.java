package io.lockstep.system.upgrade;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Packs data directories into zip files, without the unused parts of log segments. */
final class PackedDirectory {
  private static final int BLOCK = 1 << 16;

  private PackedDirectory() {}

  static void pack(Path directory, Path zip) throws IOException {
    try (Stream<Path> found = Files.walk(directory);
        ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip))) {
      out.setLevel(Deflater.BEST_COMPRESSION);
      List<Path> paths =
          found
              .filter(path -> !path.equals(directory))
              // A killed node leaves its socket behind.
              .filter(path -> Files.isDirectory(path) || Files.isRegularFile(path))
              .sorted()
              .toList();
      for (Path path : paths) {
        boolean folder = Files.isDirectory(path);
        out.putNextEntry(new ZipEntry(directory.relativize(path) + (folder ? "/" : "")));
        if (!folder) {
          Files.copy(path, out);
        }
      }
    }
  }

  static void unpack(InputStream zip, Path directory) throws IOException {
    Files.createDirectories(directory);
    try (ZipInputStream in = new ZipInputStream(zip)) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        Path path = directory.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(path);
        } else {
          writeSparse(in, path);
        }
      }
    }
  }

  private static void writeSparse(InputStream in, Path path) throws IOException {
    byte[] zeros = new byte[BLOCK];
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      long length = 0;
      for (byte[] block = in.readNBytes(BLOCK); block.length > 0; block = in.readNBytes(BLOCK)) {
        if (!Arrays.equals(block, 0, block.length, zeros, 0, block.length)) {
          file.seek(length);
          file.write(block);
        }
        length += block.length;
      }
      file.setLength(length);
    }
  }
}
