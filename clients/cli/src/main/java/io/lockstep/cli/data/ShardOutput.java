package io.lockstep.cli.data;

import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Text;
import io.lockstep.client.Json;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** Prints groups of shards. */
final class ShardOutput {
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
            "BALANCED");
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
          group.flag("balanced") ? "yes" : "no");
    }
    return table;
  }

  static void print(Json group, Output output) {
    if (output.isJson()) {
      output.json(group);
      return;
    }
    output.line(
        "'%s' has %s and %s, and is %s."
            .formatted(
                group.text("name"),
                Text.count(group.number("count"), "shard"),
                Text.count(group.number("worker_count"), "worker"),
                group.flag("balanced") ? "balanced" : "not balanced yet"));
    Map<String, BitSet> byState = shardsBy("state", group);
    for (String state : List.of("moving", "overdue", "reserved", "unowned")) {
      BitSet shards = byState.get(state);
      if (shards != null) {
        output.line("  " + state + ": " + ranges(shards));
      }
    }
    if (!group.list("workers").isEmpty()) {
      output.line("");
      output.print(workers(group));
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
          worker.text("state"),
          Fields.text(worker, "user"),
          worker.number("weight"),
          Fields.text(worker, "max"),
          Fields.duration(worker, "expires_in_ms"),
          worker.number("target"),
          worker.number("owned"),
          worker.number("moving"),
          ranges(byWorker.getOrDefault(worker.text("worker"), new BitSet())));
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

  /** Writes numbers as in {@code 0-3,7,9-10}. */
  static String ranges(BitSet numbers) {
    StringJoiner ranges = new StringJoiner(",");
    int first = numbers.nextSetBit(0);
    while (first >= 0) {
      int last = numbers.nextClearBit(first) - 1;
      ranges.add(first == last ? Integer.toString(first) : first + "-" + last);
      first = numbers.nextSetBit(last + 1);
    }
    return ranges.toString();
  }
}
