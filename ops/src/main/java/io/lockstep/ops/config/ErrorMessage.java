package io.lockstep.ops.config;

import io.lockstep.raft.spi.NoSpaceException;
import io.lockstep.raft.storage.Disk;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Map;

/** Turns exceptions into messages for operators. */
public final class ErrorMessage {
  private static final Map<Class<?>, String> WORDS =
      Map.of(
          NoSuchFileException.class, "there is no such file",
          NotDirectoryException.class, "not a folder",
          FileAlreadyExistsException.class, "it exists already",
          DirectoryNotEmptyException.class, "the folder is not empty");

  /** What to do about a full disk. Java cannot tell which of the two is used up. */
  public static final String FREE_SPACE = "Free some space or inodes: see 'df -h' and 'df -i'";

  /** Names the limits on threads, and the remedy. */
  public static final String NO_THREAD =
      "cannot start a thread: the limit on threads is reached, or no memory is left. Raise"
          + " 'ulimit -u', TasksMax of the systemd unit, or the container's limit on PIDs";

  private ErrorMessage() {}

  /** Whether the operating system's refusal of a new thread has caused {@code failure}. */
  public static boolean isLackOfThreads(Throwable failure) {
    return Disk.mentions(failure, "unable to create native thread");
  }

  /**
   * Returns the message of {@code failure}. If it is only a path, appends what went wrong. If the
   * threads or the disk are used up, adds the remedy.
   */
  public static String of(Throwable failure) {
    if (isLackOfThreads(failure)) {
      return NO_THREAD;
    }
    boolean full =
        failure instanceof NoSpaceException || Disk.mentions(failure, "No space left on device");
    String text = describe(failure);
    return full && !text.contains(FREE_SPACE) ? text + ". " + FREE_SPACE : text;
  }

  private static String describe(Throwable failure) {
    String message = failure.getMessage();
    if (message == null) {
      return failure.toString();
    }
    return failure instanceof FileSystemException file && file.getReason() == null
        ? message + ": " + what(file)
        : message;
  }

  private static String what(FileSystemException failure) {
    return failure instanceof AccessDeniedException
        ? "permission denied for user " + user()
        : WORDS.getOrDefault(failure.getClass(), failure.getClass().getSimpleName());
  }

  /** The name of this process's user. In a container it may have only a number. */
  public static String user() {
    String name = System.getProperty("user.name");
    try {
      return name.equals("?")
          ? Files.getAttribute(Path.of("/proc/self"), "unix:uid").toString()
          : name;
    } catch (IOException e) {
      return name;
    }
  }
}
