package io.lockstep.cli.shards;

import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Text;
import io.lockstep.client.Json;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** Prints groups of shards. */
final class ShardOutput {
  private static final int ERROR_LINES_MAX = 10;

  private ShardOutput() {}

  static Table groups(List<Json> groups) {
    Table table =
        new Table(
            "NAME",
            "SHARDS",
            "WORKERS",
            "OWNED",
            "MOVING",
            "OVERDUE",
            "RESERVED",
            "UNOWNED",
            "BALANCED",
            "NOTES");
    for (Json group : groups) {
      table.row(
          group.text("name"),
          group.number("count"),
          group.number("worker_count"),
          group.number("owned"),
          group.number("moving"),
          group.number("overdue"),
          group.number("reserved"),
          group.number("unowned"),
          group.flag("balanced") ? "yes" : "no",
          notes(group));
    }
    return table;
  }

  private static String notes(Json group) {
    StringJoiner notes = new StringJoiner(", ");
    for (String field : List.of("failing", "given_back", "long_reserved", "draining")) {
      if (group.number(field, 0) > 0) {
        notes.add(group.number(field) + " " + field.replace('_', ' '));
      }
    }
    if (group.has("previous_count")) {
      notes.add("resizing from " + group.number("previous_count"));
    }
    if (group.has("starts_in_ms")) {
      notes.add("starts in " + Fields.duration(group, "starts_in_ms"));
    }
    return notes.toString();
  }

  static void print(Json group, Output output) {
    if (output.isJson()) {
      output.json(group);
      return;
    }
    output.line(headline(group));
    Map<String, BitSet> byState = shardsBy("state", group);
    for (String state : List.of("moving", "overdue", "reserved", "unowned")) {
      BitSet shards = byState.get(state);
      if (shards != null) {
        output.line("  " + state + ": " + Text.ranges(shards));
      }
    }
    if (group.number("long_reserved", 0) > 0) {
      output.line(
          "  long reserved: "
              + Text.count(group.number("long_reserved"), "shard")
              + "; start the workers that are away, or end the wait with 'lockstep shards remove'");
    }
    printErrors(group, output);
    if (!group.list("workers").isEmpty()) {
      output.line("");
      output.print(workers(group));
      group.list("workers").forEach(worker -> printNotes(group, worker, output));
    }
  }

  private static String headline(Json group) {
    String start = "'" + group.text("name") + "' has " + Text.count(group.number("count"), "shard");
    if (group.number("worker_count") == 0) {
      return start + " and no worker, so nobody works on them.";
    }
    String state;
    if (group.has("previous_count")) {
      state = "is resizing from " + Text.count(group.number("previous_count"), "shard");
    } else if (group.has("starts_in_ms")) {
      state = "starts in " + Fields.duration(group, "starts_in_ms");
    } else if (group.flag("balanced")) {
      state = "is balanced";
    } else {
      boolean hasErrors = group.number("failing", 0) + group.number("given_back", 0) > 0;
      state = hasErrors ? "is not balanced" : "is not balanced yet";
    }
    return start
        + " and "
        + Text.count(group.number("worker_count"), "worker")
        + ", and "
        + state
        + ".";
  }

  /** Shards with the same last error share a line. The failing ones come first. */
  private static void printErrors(Json group, Output output) {
    int lines = 0;
    for (boolean failing : List.of(true, false)) {
      Map<String, BitSet> byError = new LinkedHashMap<>();
      for (Json shard : group.list("shards")) {
        if (shard.has("failed_worker") && shard.flag("failing") == failing) {
          String error = "'" + shard.text("failed_worker") + "': " + shard.text("last_error", "");
          byError.computeIfAbsent(error, key -> new BitSet()).set((int) shard.number("shard"));
        }
      }
      String label = failing ? "  failing: " : "  given back: ";
      BitSet others = new BitSet();
      for (Map.Entry<String, BitSet> error : byError.entrySet()) {
        if (lines++ < ERROR_LINES_MAX) {
          output.line(label + Text.ranges(error.getValue()) + ", last on " + error.getKey());
        } else {
          others.or(error.getValue());
        }
      }
      if (!others.isEmpty()) {
        output.line(label + Text.ranges(others) + ", with other errors; -o json has them");
      }
    }
  }

  private static void printNotes(Json group, Json worker, Output output) {
    String name = "'" + worker.text("worker") + "'";
    if (group.has("previous_count") && worker.number("owned") > 0) {
      output.line(
          name
              + " delays the resize: it still holds "
              + Text.count(worker.number("owned"), "shard")
              + ".");
    }
    if (worker.number("given_back", 0) > 0) {
      String shards = Text.count(worker.number("given_back"), "shard");
      output.line(name + " has given back " + shards + ": " + worker.text("last_error", ""));
    }
    String wait = Fields.duration(worker, "waits_ms");
    if (worker.flag("crash_loop")) {
      output.line(
          name + " is in a crash loop" + (wait.isEmpty() ? "." : ", and waits for " + wait + "."));
    } else if (!wait.isEmpty()) {
      output.line(name + " takes only unowned and drained shards for another " + wait + ".");
    }
  }

  private static Table workers(Json group) {
    Map<String, BitSet> byWorker = shardsBy("worker", group);
    Table table =
        new Table(
            "WORKER", "STATE", "USER", "WEIGHT", "MAX", "EXPIRES", "TARGET", "OWNED", "MOVING",
            "SHARDS");
    for (Json worker : group.list("workers")) {
      table.row(
          worker.text("worker"),
          worker.flag("draining") && worker.text("state").equals("active")
              ? "draining"
              : worker.text("state"),
          Fields.text(worker, "user"),
          worker.number("weight"),
          Fields.text(worker, "max"),
          Fields.duration(worker, "expires_in_ms"),
          worker.number("target"),
          worker.number("owned"),
          worker.number("moving"),
          Text.ranges(byWorker.getOrDefault(worker.text("worker"), new BitSet())));
    }
    return table;
  }

  private static Map<String, BitSet> shardsBy(String field, Json group) {
    Map<String, BitSet> shards = new HashMap<>();
    for (Json shard : group.list("shards")) {
      shards
          .computeIfAbsent(Fields.text(shard, field), value -> new BitSet())
          .set((int) shard.number("shard"));
    }
    return shards;
  }
}
