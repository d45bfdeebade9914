package io.lockstep.conformance;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/**
 * The client of a random program that lives in a hostile program or behind a proxy. Its fault lasts
 * for longer than a TTL, which independent choices would rarely give. The seed selects the type.
 */
final class HostilePart {
  private static final long FAULT_MS = RandomProgram.SHORT_TTL_MS + 3_000;

  private enum Type {
    NO_THREADS,
    NO_FILES,
    CROWD,
    INTERMEDIARY,
    SWALLOWED_STOP,
    EXIT
  }

  private HostilePart() {}

  static RandomProgram.Part of(long seed, Dice dice, String takenKind) {
    ObjectNode options = JsonNodeFactory.instance.objectNode();
    options.put("timeout_ms", 10_000).put("endpoints", 3);
    ObjectNode hold = RandomProgram.longHold(dice, "hostile").put("start_ms", 300);
    // This work needs no thread, and its own callbacks report a loss at once.
    hold.put("form", 0).put("callbacks", "").put("work_ms", FAULT_MS + 1_000);
    List<ObjectNode> tasks = new ArrayList<>(List.of(hold));
    Type[] types = Type.values();
    ObjectNode fault =
        switch (types[(int) (seed % types.length)]) {
          case NO_THREADS -> RandomFaults.withoutNew("threads").put("for_ms", FAULT_MS);
          case NO_FILES -> {
            ObjectNode waiter = RandomProgram.use(dice, takenKind, "taken", 1_000);
            tasks.add(waiter.put("wait_ms", FAULT_MS).put("form", 0));
            yield RandomFaults.withoutNew("files").put("for_ms", FAULT_MS);
          }
          case CROWD ->
              DrivenClient.command("crowd")
                  .put("kind", takenKind)
                  .put("count", 2_000)
                  .put("wait_ms", 4_000);
          case INTERMEDIARY -> {
            tasks.add(RandomProgram.use(dice, "counter", "counter", 1_500));
            ObjectNode proxy = RandomFaults.intermediary(dice).put("action", "intercept_answer");
            yield proxy.put("status", 404).put("node", 0).put("for_ms", FAULT_MS);
          }
          case SWALLOWED_STOP -> {
            hold.put("kind", "lock").put("wait_ms", 30_000).put("form", seed / types.length);
            hold.put("revoke", true).put("swallow", dice.between(1, 3)).put("again", "");
            yield DrivenClient.command("heal");
          }
          case EXIT -> DrivenClient.command("exit");
        };
    fault.put("on", RandomFaults.ACQUIRE).put("after_ms", 10_000);
    return new RandomProgram.Part(options, tasks, List.of(fault));
  }
}
