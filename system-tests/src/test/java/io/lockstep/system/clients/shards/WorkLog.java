package io.lockstep.system.clients.shards;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The steps of all tasks, as lines {@code TIME SHARD TOKEN WORKER KIND} on the clock of {@code
 * /proc/uptime}.
 *
 * <p>A task reads the clock, then checks its grant, and then writes the line. So it held the grant
 * at the time of the line, however long its process pauses between these actions. It writes a last
 * line 0.3 s after the request to stop, so that an early release appears as an overlap.
 */
record WorkLog(List<Step> steps) {
  /** The kind is {@code start}, {@code work} or {@code stop}. */
  record Step(double time, int shard, long token, String worker, String kind) {}

  static WorkLog read(Path folder) throws IOException {
    StringBuilder lines = new StringBuilder();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.work")) {
      for (Path file : files) {
        String text = Files.readString(file);
        lines.append(text, 0, text.lastIndexOf('\n') + 1);
      }
    }
    return parse(lines.toString());
  }

  static WorkLog parse(String lines) {
    return new WorkLog(
        lines
            .lines()
            .map(WorkLog::parseStep)
            .sorted(Comparator.comparingDouble(Step::time).thenComparingLong(Step::token))
            .toList());
  }

  private static Step parseStep(String line) {
    String[] words = line.split(" ", -1);
    return new Step(
        Double.parseDouble(words[0]),
        Integer.parseInt(words[1]),
        Long.parseLong(words[2]),
        words[3],
        words[4]);
  }

  long count(String kind) {
    return steps.stream().filter(step -> step.kind.equals(kind)).count();
  }

  Map<Integer, Step> lastSteps() {
    Map<Integer, Step> last = new HashMap<>();
    steps.forEach(step -> last.put(step.shard, step));
    return last;
  }

  /** Two grants that overlap, like a falling token, put a lower token after a higher one. */
  List<String> violations() {
    List<String> violations = new ArrayList<>();
    Map<Integer, Step> last = new HashMap<>();
    for (Step step : steps) {
      Step before = last.put(step.shard, step);
      if (before != null
          && (step.token < before.token
              || (step.token == before.token && !step.worker.equals(before.worker)))) {
        violations.add(step + " follows " + before);
      }
    }
    return violations;
  }
}
