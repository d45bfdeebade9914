package io.lockstep.system.harness;

import io.lockstep.ops.stall.Stalls;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the reports of the stall detector from the log of a node, while the log grows. */
public final class LongTurns {
  private static final Pattern ENDED =
      Pattern.compile("stall ended after (\\d+) ms of CPU time: thread=(\\w+)");
  private static final Pattern BEGAN = Pattern.compile(Stalls.LINE + ".*? thread=(\\w+)");
  private static final String OWN_FRAME = "io.lockstep.";
  private static final int FRAMES_MAX = 10;

  private final TestNodeProcess node;
  private final List<Turn> running = new ArrayList<>();
  private long position;

  /**
   * A turn above the node's threshold.
   *
   * @param activity the step of the test during which the node reported the turn
   */
  public record Turn(String thread, long millis, String activity, List<String> frames) {
    @Override
    public String toString() {
      return millis + " ms on " + thread + ": " + activity + " " + frames;
    }
  }

  public LongTurns(TestNodeProcess node) {
    this.node = node;
  }

  /**
   * Returns the turns that have ended since the last call. New turns belong to {@code activity}.
   */
  public List<Turn> read(String activity) throws IOException {
    List<Turn> ended = new ArrayList<>();
    for (String line : newLines()) {
      Matcher begin = BEGAN.matcher(line);
      Matcher end = ENDED.matcher(line);
      if (begin.find()) {
        running.add(new Turn(begin.group(1), 0, activity, new ArrayList<>()));
      } else if (end.find()) {
        ended.add(end(end.group(2), Long.parseLong(end.group(1))));
      } else if (line.contains(OWN_FRAME) && line.startsWith("\tat ") && isRunning()) {
        running.getLast().frames().add(line.replaceAll(".*\\(|\\.java|\\)", ""));
      }
    }
    return ended;
  }

  /** Whether the node has reported a turn, but not yet its end. */
  public boolean isRunning() {
    return !running.isEmpty();
  }

  private Turn end(String thread, long millis) {
    Turn begun =
        running.stream().filter(turn -> turn.thread().equals(thread)).findFirst().orElseThrow();
    running.remove(begun);
    List<String> frames = begun.frames().stream().distinct().limit(FRAMES_MAX).toList();
    return new Turn(thread, millis, begun.activity(), frames);
  }

  private List<String> newLines() throws IOException {
    try (InputStream log = Files.newInputStream(node.log)) {
      log.skipNBytes(position);
      String text = new String(log.readAllBytes(), StandardCharsets.ISO_8859_1);
      int complete = text.lastIndexOf('\n') + 1;
      position += complete;
      return text.substring(0, complete).lines().toList();
    }
  }
}
