package io.lockstep.cli.keys;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.Progress;
import io.lockstep.cli.common.Text;
import io.lockstep.cli.common.Times;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Undoes a revision that is too large for one request. A repetition continues the undo. */
record UndoInSteps(HttpApi api, long revision, Output output) {
  private static final List<String> CHANGES = List.of("created", "updated", "deleted");

  /** Returns null if the revision fits into one request, or if the node cannot undo in steps. */
  @Nullable RevertPreview preview(int limit, Times times) {
    Json json;
    try {
      json = api.call(ApiRequest.get(target()).query("limit", limit).query("steps", true)).json();
    } catch (LockstepException e) {
      if (e.status() == 400 && !e.code().equals("bad-response")) {
        return null;
      }
      throw e;
    }
    return json.has("steps")
        ? RevertPreview.ofUndo(json, times, warning(json), () -> submit(changes(json)))
        : null;
  }

  private static RevertPreview.@Nullable Warning warning(Json preview) {
    long needed = preview.number("quota_bytes_needed", 0);
    if (needed == 0) {
      return null;
    }
    long mebibytes = ((needed + needed / 8) >> 20) + 1;
    return new RevertPreview.Warning(
        ("the keys and their history need a quota of %s until the undo ends."
                + " If each node has the heap for that, run 'lockstep limits set"
                + " quota_bytes=%sMiB' first, and lower the quota afterwards")
            .formatted(Text.size(needed), mebibytes),
        true);
  }

  @SuppressWarnings("try") // The progress is shown for the time of a block.
  private Json submit(long all) {
    Json totals = Json.object();
    AtomicLong changed = new AtomicLong();
    try (Progress progress = output.progress(() -> "undid " + changed + " of " + all + " keys")) {
      long from = 0;
      do {
        Json step =
            api.call(ApiRequest.post(target()).body(Json.object().put("from", from))).json();
        for (String field : List.of("created", "updated", "deleted", "skipped")) {
          totals.put(field, totals.number(field, 0) + step.number(field));
        }
        totals.put("revision", step.number("revision"));
        changed.set(changes(totals));
        from = step.number("next", 0);
      } while (from > 0);
      return totals;
    } catch (LockstepException e) {
      CommandException failure = Writes.stoppedAfter(changed.get(), e);
      String remedy =
          e.code().equals("compacted")
              ? ""
              : ". To continue the undo, remove the cause and run the command again";
      throw new CommandException(failure.status(), failure.getMessage() + remedy);
    }
  }

  private static long changes(Json totals) {
    return CHANGES.stream().mapToLong(totals::number).sum();
  }

  private String target() {
    return "/v1/undo/" + revision;
  }
}
