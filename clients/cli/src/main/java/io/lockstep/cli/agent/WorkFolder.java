package io.lockstep.cli.agent;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;

/**
 * The hidden folder {@code .NAME.lockstep} beside the path of a sync. It has all that the sync
 * prepares or remembers, and a lock that keeps a second sync away.
 */
record WorkFolder(WorkFolder.Location location, FileChannel lock) implements AutoCloseable {
  /** The absolute paths of what readers open, and of the work folder beside it. */
  record Location(Path target, Path work) {
    static Location of(String argument) throws IOException {
      String path = argument.replaceFirst("/+$", "");
      int start = path.lastIndexOf('/') + 1;
      String name = path.substring(start);
      if (name.matches("\\.{0,2}")) {
        throw CommandException.usage(
            "--to is '" + argument + "': give a path that ends with a name, such as conf/app");
      }
      Path parent = CallerBytes.path(path.substring(0, start)).toAbsolutePath();
      if (!Files.isDirectory(parent)) {
        throw CommandException.usage("the directory " + parent + " does not exist: create it");
      }
      Path real = parent.toRealPath();
      return new Location(
          real.resolve(CallerBytes.path(name)),
          real.resolve(CallerBytes.path("." + name + ".lockstep")));
    }

    Path parent() {
      return Objects.requireNonNull(target.getParent());
    }
  }

  /** Creates the folder if it is missing, and takes its lock. */
  static WorkFolder open(Location location) throws IOException {
    Path folder = location.work();
    try {
      requireOwn(Disk.privateFolder(folder));
    } catch (AccessDeniedException e) {
      throw CommandException.usage(
          "you may not write to " + folder + ": choose another path, or run as its owner");
    }
    FileChannel lock =
        FileChannel.open(
            folder.resolve("lock"), Set.of(CREATE, WRITE, NOFOLLOW_LINKS), Disk.PRIVATE_FILE);
    if (!tryLock(lock)) {
      lock.close();
      throw new CommandException(
          ExitStatus.BUSY,
          "another 'kv sync' writes to " + location.target() + ": stop it, or choose another path");
    }
    return new WorkFolder(location, lock);
  }

  /** In a shared directory such as /tmp, another user could have prepared the folder. */
  private static void requireOwn(Path folder) throws IOException {
    if (!Files.isDirectory(folder, NOFOLLOW_LINKS)) {
      throw CommandException.usage(
          folder + " is not a folder of 'kv sync': remove it, or choose another path");
    }
    Path probe = Files.createTempFile(folder, "owner", "");
    try {
      if (!Files.getOwner(probe).equals(Files.getOwner(folder, NOFOLLOW_LINKS))) {
        throw CommandException.usage(
            folder + " belongs to another user: run as that user, or choose another path");
      }
    } finally {
      Files.delete(probe);
    }
  }

  private static boolean tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException heldByThisProcess) {
      return false;
    }
  }

  Path resolve(String name) {
    return location.work().resolve(name);
  }

  /** Ends the sync if its lock no longer keeps others away. */
  void requirePresent() {
    if (Files.notExists(resolve("lock"))) {
      throw CommandException.refused(location.work() + " was deleted: start 'kv sync' again");
    }
  }

  /** Whether the files are from the cluster with this id. */
  boolean isFrom(String cluster) throws IOException {
    return Files.exists(resolve("cluster")) && Files.readString(resolve("cluster")).equals(cluster);
  }

  void setCluster(String cluster) throws IOException {
    if (!isFrom(cluster)) {
      Disk.force(Files.writeString(resolve("cluster"), cluster));
    }
  }

  /** Whether the user's command has not succeeded since the last change, also before a crash. */
  boolean isCommandDue() {
    return Files.exists(resolve("command-due"));
  }

  void setCommandDue() throws IOException {
    Files.write(resolve("command-due"), new byte[0]);
    Disk.force(location.work());
  }

  void clearCommandDue() throws IOException {
    Files.deleteIfExists(resolve("command-due"));
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
