package io.lockstep.cli.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds the disks of running nodes by the locks on their data directories. Linux shows these to
 * every user, but not to another container. So in a container, any disk may have a node.
 */
final class LocalNodes {
  /** The process, and the major and minor number of the device. */
  private static final Pattern LOCK =
      Pattern.compile("POSIX +ADVISORY +WRITE +(\\d+) +(\\p{XDigit}+):(\\p{XDigit}+):");

  private static final Pattern NODE = Pattern.compile("lockstep[^\0]*\0node\0");

  /** Linux gives its first PID namespace, which shows all processes, a fixed number. */
  private static final Path FIRST_NAMESPACE = Path.of("pid:[4026531836]");

  private LocalNodes() {}

  static boolean useDiskOf(Path directory) {
    try {
      return useDevice(Path.of("/proc"), (Long) Files.getAttribute(directory, "unix:dev"));
    } catch (IOException | UnsupportedOperationException unknown) {
      return false;
    }
  }

  static boolean useDevice(Path proc, long device) {
    return isInContainer(proc)
        || LOCK.matcher(read(proc.resolve("locks")))
            .results()
            .filter(lock -> isOn(lock, device))
            .anyMatch(lock -> NODE.matcher(read(proc.resolve(lock.group(1) + "/cmdline"))).find());
  }

  private static boolean isInContainer(Path proc) {
    try {
      return !Files.readSymbolicLink(proc.resolve("self/ns/pid")).equals(FIRST_NAMESPACE);
    } catch (IOException noNamespaces) {
      return false;
    }
  }

  /** Volumes of btrfs and ZFS have the major number 0, and different ones can share their space. */
  private static boolean isOn(MatchResult lock, long device) {
    long major = (device >> 8) & 0xfff;
    long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
    return Long.parseLong(lock.group(2), 16) == major
        && (major == 0 || Long.parseLong(lock.group(3), 16) == minor);
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, ISO_8859_1);
    } catch (IOException hiddenOrEnded) {
      return "";
    }
  }
}
