package io.lockstep.cli.agent;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The file operations that the parts of a sync share. */
final class Disk {
  /** For more files, one flush of the file system is faster than one for each file. */
  private static final int SINGLE_FORCES_MAX = 1_000;

  static final FileAttribute<?> PRIVATE_FILE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private Disk() {}

  /** The attributes of a file or of a link itself; null if it does not exist. */
  static @Nullable BasicFileAttributes attributes(Path path) throws IOException {
    try {
      return Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS);
    } catch (NoSuchFileException e) {
      return null;
    } catch (FileSystemException e) {
      if (e instanceof AccessDeniedException || Files.isDirectory(path.resolveSibling("."))) {
        throw e;
      }
      return null; // A parent is a file.
    }
  }

  static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.toList();
    }
  }

  /** Creates a folder with the mode 700, unless its name exists. */
  static Path privateFolder(Path folder) throws IOException {
    if (attributes(folder) == null) {
      Files.createDirectory(
          folder,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
    return folder;
  }

  static boolean deleteIfEmpty(Path folder) throws IOException {
    try {
      Files.deleteIfExists(folder);
      return true;
    } catch (DirectoryNotEmptyException e) {
      return false;
    }
  }

  /** Renames a file in one step. */
  static void replace(Path next, Path file) throws IOException {
    try {
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (FileSystemException e) {
      boolean isBusy = String.valueOf(e.getReason()).contains("busy");
      if (isBusy || e instanceof AtomicMoveNotSupportedException) {
        throw new IOException(
            "it is a mount point, which no rename can replace: mount its parent directory", e);
      }
      throw e;
    }
  }

  /** With another owner or group, the same mode would admit other readers. */
  static void copyAttribute(String attribute, Path from, Path to) throws IOException {
    Object id = Files.getAttribute(from, attribute, NOFOLLOW_LINKS);
    try {
      if (!id.equals(Files.getAttribute(to, attribute))) {
        Files.setAttribute(to, attribute, id);
      }
    } catch (FileSystemException e) {
      throw new IOException(
          "this user cannot keep its owner and group: run as its owner, or delete it", e);
    }
  }

  /** Writes a file, or the entries of a folder, to the disk. */
  static void force(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  /** Forces those of the paths below {@code root} that still exist. */
  static void forceAll(Path root, Collection<Path> paths) throws IOException {
    if (paths.size() <= SINGLE_FORCES_MAX || !forceFileSystem(root)) {
      for (Path path : paths) {
        if (Files.exists(root.resolve(path), NOFOLLOW_LINKS)) {
          force(root.resolve(path));
        }
      }
    }
  }

  /** Java has no call for this. Returns false if the system's program is missing or fails. */
  private static boolean forceFileSystem(Path folder) {
    ProcessBuilder sync = new ProcessBuilder("sync", "-f", folder.toString());
    try {
      return sync.redirectError(Redirect.DISCARD).start().onExit().join().exitValue() == 0;
    } catch (IOException missing) {
      return false;
    }
  }

  /** The message of some exceptions is only a path. */
  static String cause(IOException failure) {
    if (failure instanceof AccessDeniedException) {
      return failure.getMessage() + ": Permission denied";
    }
    boolean onlyPath = failure instanceof FileSystemException e && e.getReason() == null;
    return onlyPath ? failure.toString() : String.valueOf(failure.getMessage());
  }
}
