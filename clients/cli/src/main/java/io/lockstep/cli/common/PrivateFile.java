package io.lockstep.cli.common;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * Writes a file with mode 600. The file appears, or replaces an older one, only on {@link #commit}.
 * Create it before the request whose result it stores, so that a wrong path changes nothing.
 */
public final class PrivateFile implements AutoCloseable {
  private final Path target;
  private final Path partial;
  private final FileChannel channel;

  private PrivateFile(Path target, Path partial) throws IOException {
    this.target = target;
    this.partial = partial;
    this.channel = FileChannel.open(partial, StandardOpenOption.WRITE);
  }

  public static PrivateFile create(Path file) throws IOException {
    boolean exists = Files.exists(file);
    if (exists && !Files.isRegularFile(file)) {
      throw CommandException.usage(file + " is not a regular file: give the name of a file");
    }
    Path target = exists ? file.toRealPath() : file.toAbsolutePath();
    Path directory = Objects.requireNonNull(target.getParent());
    try {
      // Java gives a temporary file the mode 600.
      Path partial = Files.createTempFile(directory, ".lockstep-", ".partial");
      // File.deleteOnExit would need a name that the locale can spell.
      Runtime.getRuntime().addShutdownHook(new Thread(() -> deleteQuietly(partial)));
      return new PrivateFile(target, partial);
    } catch (NoSuchFileException e) {
      throw CommandException.usage("the directory " + directory + " does not exist: create it");
    } catch (AccessDeniedException e) {
      throw CommandException.usage(
          "you may not write to the directory " + directory + ": choose another one");
    } catch (IOException e) {
      throw notWritten(target, e);
    }
  }

  private static void deleteQuietly(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException ignored) {
      // The process is exiting.
    }
  }

  /** An unbuffered stream to the file. Its failures name the file. Do not close it. */
  public OutputStream stream() {
    OutputStream plain = Channels.newOutputStream(channel);
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
          plain.write(bytes, offset, length);
        } catch (IOException e) {
          throw notWritten(target, e);
        }
      }
    };
  }

  /** Writes the file to disk and gives it its name. */
  public void commit() throws IOException {
    try {
      channel.force(true);
      Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
      try (FileChannel directory = FileChannel.open(Objects.requireNonNull(target.getParent()))) {
        directory.force(true);
      }
    } catch (AccessDeniedException e) {
      throw e;
    } catch (IOException e) {
      throw notWritten(target, e);
    }
  }

  /** The system's message names no file, or only the temporary one. */
  private static IOException notWritten(Path target, IOException failure) {
    String cause = failure instanceof FileSystemException e ? e.getReason() : failure.getMessage();
    return new IOException(
        "cannot write "
            + target
            + ": "
            + Objects.requireNonNullElse(cause, failure.toString())
            + ". Check the disk of "
            + target.getParent()
            + " and its free space, or choose another directory",
        failure);
  }

  @Override
  public void close() throws IOException {
    channel.close();
    Files.deleteIfExists(partial);
  }
}
