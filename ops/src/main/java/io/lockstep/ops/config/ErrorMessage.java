package io.lockstep.ops.config;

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

  private ErrorMessage() {}

  /** Returns the message of {@code failure}. If it is only a path, appends what went wrong. */
  public static String of(Throwable failure) {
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
