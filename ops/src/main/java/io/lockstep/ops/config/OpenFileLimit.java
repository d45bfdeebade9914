package io.lockstep.ops.config;

import io.lockstep.service.FileShortage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Divides a process's limit on open files between the clients of a node and its own needs. */
public record OpenFileLimit(long files, int processors) {
  /** The descriptors for files, event loops, members and the admin socket. */
  private static final int RESERVE = 384;

  private static final int RESERVE_PER_PROCESSOR = 6;

  /** The sockets that are in their handshake, or wait for a 429. */
  private static final int PENDING_SOCKETS = 512;

  private static final Pattern SOFT_LIMIT = Pattern.compile("Max open files +([0-9]{1,18}) ");

  /** The limit of this process; unlimited if unknown. The JVM has raised it to the hard limit. */
  public static OpenFileLimit ofProcess() {
    String limits;
    try {
      limits = Files.readString(Path.of("/proc/self/limits"));
    } catch (IOException notLinux) {
      limits = "";
    }
    return parse(limits, Runtime.getRuntime().availableProcessors());
  }

  static OpenFileLimit parse(String limits, int processors) {
    Matcher soft = SOFT_LIMIT.matcher(limits);
    return new OpenFileLimit(
        soft.find() ? Long.parseLong(soft.group(1)) : Long.MAX_VALUE, processors);
  }

  /** The most sockets that clients may have, on all ports together. */
  public int socketsMax() {
    return Math.clamp(Math.max(files - reserve(), files / 3), 1, Integer.MAX_VALUE);
  }

  /** The most connections that the node serves if {@code --connections} is {@code wanted}. */
  public int connectionsMax(int wanted) {
    int sockets = socketsMax();
    return Math.min(wanted, sockets - Math.min(PENDING_SOCKETS, sockets / 8));
  }

  /** Null if the limit suffices for {@code wanted} connections. */
  public @Nullable FileShortage shortage(int wanted) {
    long needed = reserve() + PENDING_SOCKETS + wanted;
    int connections = connectionsMax(wanted);
    return connections == wanted || files >= needed
        ? null
        : new FileShortage(files, needed, connections, wanted);
  }

  private long reserve() {
    return RESERVE + (long) RESERVE_PER_PROCESSOR * processors;
  }
}
