package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Only the optimizing compiler gets a lower priority. */
class CompilerPriorityTest {
  @Test
  @EnabledOnOs(OS.LINUX)
  void itLowersTheCompilerOnly() throws Exception {
    int before = niceOfThisThread();
    List<Path> compilers;
    try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      compilers = threads.filter(thread -> read(thread, "comm").startsWith("C2 Comp")).toList();
    }
    assertTrue(CompilerPriority.lower());
    assertEquals(before, niceOfThisThread());
    List<String> living =
        compilers.stream().map(thread -> read(thread, "stat")).filter(s -> !s.isEmpty()).toList();
    assertFalse(living.isEmpty());
    living.forEach(stat -> assertEquals(Math.min(19, before + 9), nice(stat)));
  }

  private static int niceOfThisThread() {
    return nice(read(Path.of("/proc/thread-self"), "stat"));
  }

  /** Reads a file of a thread; empty if the thread has ended. */
  private static String read(Path thread, String file) {
    try {
      return Files.readString(thread.resolve(file));
    } catch (IOException ended) {
      return "";
    }
  }

  /** Returns field 19 of proc_pid_stat(5). Field 2, a name in parentheses, may have spaces. */
  private static int nice(String stat) {
    String afterName = stat.substring(stat.lastIndexOf(')') + 2);
    return Integer.parseInt(List.of(afterName.split(" ")).get(16));
  }
}
