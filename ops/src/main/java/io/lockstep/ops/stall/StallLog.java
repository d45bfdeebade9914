package io.lockstep.ops.stall;

import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Writes the log lines about stalls. They contain no keys and no values. */
final class StallLog {
  private static final int FRAMES_MAX = 64;

  private final Function<Thread, String> requests;
  private final Consumer<String> lines;

  StallLog(Function<Thread, String> requests, Consumer<String> lines) {
    this.requests = requests;
    this.lines = lines;
  }

  /**
   * Logs a turn that has just exceeded the threshold. Returns the description of its work. If the
   * turn ends meanwhile, the line names no work, so that it never blames the next request.
   */
  String began(TurnCounter turns, Thread thread, long turn, long nanos) {
    Entry entry = turns.entry();
    String request = requests.apply(thread);
    StackTraceElement[] stack = thread.getStackTrace();
    boolean running = turns.turn() == turn;
    String work = "thread=" + turns.kind().label();
    if (running) {
      work = (work + " " + (entry == null ? request : describe(entry))).strip();
    }
    lines.accept("thread stalled for " + text(nanos) + work + (running ? text(stack) : ""));
    return work;
  }

  void ended(String work, long nanos) {
    lines.accept("stall ended after " + text(nanos) + work);
  }

  private static String text(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos) + " ms of CPU time: ";
  }

  private static String text(StackTraceElement[] stack) {
    return Arrays.stream(stack)
        .limit(FRAMES_MAX)
        .map(frame -> "\n\tat " + frame)
        .collect(Collectors.joining());
  }

  private static String describe(Entry entry) {
    String index = "index=" + entry.index();
    if (entry.kind() != EntryKind.COMMAND) {
      return index;
    }
    try {
      Request request = RequestCodec.decode(entry.payload());
      String user = request.author().isEmpty() ? "" : " user=" + request.author();
      return index + " command=" + request.command().getClass().getSimpleName() + user;
    } catch (Malformed unreadable) {
      return index;
    }
  }
}
