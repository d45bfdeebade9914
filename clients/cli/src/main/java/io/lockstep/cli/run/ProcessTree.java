package io.lockstep.cli.run;

import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.ShellCommand;
import java.io.File;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A child of this JVM and its descendants. A process stays known after its parent's exit only if a
 * {@link #scan} has seen it before. Only one thread may use this class.
 */
final class ProcessTree {
  private final Process first;
  private final Set<ProcessHandle> known = new LinkedHashSet<>();

  private ProcessTree(Process first) {
    this.first = first;
    known.add(first.toHandle());
  }

  static ProcessTree start(List<String> words, Map<String, String> variables, boolean withInput)
      throws IOException {
    ProcessBuilder builder;
    if (Stream.concat(words.stream(), variables.values().stream()).allMatch(CallerBytes::isAscii)) {
      builder = new ProcessBuilder(words);
      builder.environment().putAll(variables);
    } else { // Java cannot pass bytes that its locale lacks.
      String script =
          words.stream()
              .map(word -> word.replace("'", "'\\''"))
              .collect(Collectors.joining("' '", "exec '", "'"));
      builder = ShellCommand.of(script, new HashMap<String, @Nullable String>(variables));
    }
    builder.inheritIO();
    if (!withInput) {
      builder.redirectInput(new File("/dev/null"));
    }
    return new ProcessTree(builder.start());
  }

  Process first() {
    return first;
  }

  Stream<Long> pids() {
    return known.stream().map(ProcessHandle::pid);
  }

  /** Adds the present descendants of all known processes. */
  void scan() {
    Set<ProcessHandle> found = new LinkedHashSet<>();
    for (ProcessHandle process : alive()) {
      if (!found.contains(process)) {
        process.descendants().forEach(found::add);
      }
    }
    known.addAll(found);
  }

  /** Parents come before their children. */
  List<ProcessHandle> alive() {
    known.removeIf(process -> !process.isAlive());
    // Java takes a zombie for alive, and the first process of a container may never reap it.
    return known.stream().filter(process -> first.isAlive() || !isZombie(process)).toList();
  }

  private static boolean isZombie(ProcessHandle process) {
    try (WatchedProcess watched = new WatchedProcess(process.pid())) {
      return watched.isZombie();
    }
  }

  void signalAll(String signal) {
    scan();
    alive().forEach(process -> Processes.signal(process, signal));
  }
}
