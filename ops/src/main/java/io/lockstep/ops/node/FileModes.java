package io.lockstep.ops.node;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.raft.os.CLibrary;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Keeps the files of a node from the other users of its machine. */
public final class FileModes {
  private static final int GROUP_AND_OTHERS = 0b000_111_111;
  private static final Set<PosixFilePermission> OWNER =
      PosixFilePermissions.fromString("rwx------");
  private static final Set<PosixFilePermission> OTHERS =
      PosixFilePermissions.fromString("------rwx");

  private FileModes() {}

  /**
   * Sets the umask, so that this process creates folders with 700 and files with 600. Only the
   * umask reaches the files that Chronicle and the JVM create.
   */
  public static void restrictNewFiles() {
    MethodHandle umask =
        CLibrary.findPosix("umask", FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT)).orElse(null);
    try {
      if (umask != null) {
        umask.invokeExact(GROUP_AND_OTHERS);
      }
    } catch (Throwable unexpected) {
      throw new IllegalStateException("cannot call umask", unexpected);
    }
  }

  /**
   * Closes a data directory to all but its owner. If another user owns it, as root owns the top of
   * a volume, this closes its entries instead.
   */
  static void closeDirectory(Path directory) throws IOException {
    try {
      close(directory);
    } catch (IOException notTheOwner) {
      try (Stream<Path> entries = Files.list(directory)) {
        entries.forEach(FileModes::closeOwnEntry);
      }
    }
  }

  private static void closeOwnEntry(Path entry) {
    try {
      if (!Files.isSymbolicLink(entry) && !entry.endsWith("lost+found")) {
        close(entry);
      }
    } catch (IOException refused) {
      warn(entry, refused);
    }
  }

  /** Closes a regular file that every user may use. One that only a group shares stays as it is. */
  static void closeIfPublic(Path file) {
    try {
      if (Files.isRegularFile(file, NOFOLLOW_LINKS)
          && !Collections.disjoint(Files.getPosixFilePermissions(file), OTHERS)) {
        close(file);
      }
    } catch (IOException refused) {
      warn(file, refused);
    }
  }

  private static void close(Path path) throws IOException {
    Set<PosixFilePermission> mode = Files.getPosixFilePermissions(path);
    if (mode.retainAll(OWNER)) {
      Files.setPosixFilePermissions(path, mode);
    }
  }

  private static void warn(Path path, IOException cause) {
    LoggerFactory.getLogger(FileModes.class)
        .warn(
            "cannot close {} to other users ({}): make {} its owner",
            path,
            ErrorMessage.of(cause),
            ErrorMessage.user());
  }
}
