package io.lockstep.system.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reads the CPU time of the threads that all clients of a node share: the event loops, among them
 * the Raft loop, and the threads {@code apply} and {@code service}.
 */
public final class SharedThreads {
  private static final List<String> SHARED = List.of("vert.x-eventloo", "apply", "service");

  private final Map<Path, String> threads = new LinkedHashMap<>();

  /** The thread that has used the most time. */
  public record Busiest(String thread, long millis) {}

  public SharedThreads(List<TestNodeProcess> nodes) throws IOException {
    for (TestNodeProcess node : nodes) {
      try (Stream<Path> tasks = Files.list(Path.of("/proc/" + node.pid() + "/task"))) {
        for (Path task : tasks.toList()) {
          String name = nameOf(task);
          if (SHARED.contains(name)) {
            threads.put(task.resolve("schedstat"), node.id + " " + name);
          }
        }
      }
      for (String name : SHARED) {
        if (!threads.containsValue(node.id + " " + name)) {
          throw new AssertionError(node.id + " has no thread " + name);
        }
      }
    }
  }

  private static String nameOf(Path task) throws IOException {
    try {
      return Files.readString(task.resolve("comm")).strip();
    } catch (NoSuchFileException ended) {
      return "";
    }
  }

  public long[] nanos() throws IOException {
    long[] nanos = new long[threads.size()];
    int i = 0;
    for (Path file : threads.keySet()) {
      String line = Files.readString(file);
      nanos[i++] = Long.parseLong(line.substring(0, line.indexOf(' ')));
    }
    return nanos;
  }

  public Busiest since(long[] before) throws IOException {
    long[] after = nanos();
    Busiest busiest = new Busiest("", -1);
    int i = 0;
    for (String thread : threads.values()) {
      long millis = (after[i] - before[i]) / 1_000_000;
      busiest = millis > busiest.millis() ? new Busiest(thread, millis) : busiest;
      i++;
    }
    return busiest;
  }
}
