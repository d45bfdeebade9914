package io.lockstep.cli.keys;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.Times;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import io.lockstep.client.ConflictException;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import io.lockstep.client.KeyValue;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Revert.Action;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Returns keys to their state in a backup. The cluster no longer has that state, so this class
 * finds the differences and writes them in transactions. Each transaction fails if one of its keys
 * has changed since the preview.
 */
final class BackupRevert {
  private static final String LEASED = "it had a lease, so it cannot be restored from a backup";

  /** One key that differs. {@code current} or {@code target} is null if it does not exist there. */
  private record Change(
      Action action, Bytes key, @Nullable KeyValue current, @Nullable ImportEntry target) {}

  private final HttpApi api;
  private final HistoryBudgets budgets;
  private final Json header;
  private final long revision;
  private final Map<Bytes, Change> changes =
      new TreeMap<>(Comparator.comparing(Bytes::toArray, Arrays::compareUnsigned));

  BackupRevert(HttpApi api, BackupKeys backup, KeyScan keys, Output output) {
    this.api = api;
    budgets = new HistoryBudgets(api, output);
    header = backup.header();
    revision = keys.revision();
    Map<Bytes, ImportEntry> missing = new HashMap<>();
    backup.entries().forEach(entry -> missing.put(entry.key(), entry));
    keys.forEachRemaining(current -> compare(current, missing.remove(current.key())));
    missing.forEach((key, target) ->
        changes.put(
            key, new Change(target.leased() ? Action.SKIP : Action.CREATE, key, null, target)));
  }

  private void compare(KeyValue current, @Nullable ImportEntry target) {
    if (target == null) {
      changes.put(current.key(), new Change(Action.DELETE, current.key(), current, null));
    } else if (!target.value().equals(current.value())
        || !contentType(target).equals(current.contentType())
        || target.leased() != current.lease().isPresent()) {
      Action action = target.leased() ? Action.SKIP : Action.UPDATE;
      changes.put(current.key(), new Change(action, current.key(), current, target));
    }
  }

  private static String contentType(ImportEntry entry) {
    return Objects.requireNonNullElse(entry.contentType(), KeyOutput.TEXT);
  }

  RevertPreview preview(int limit, Times times) {
    Json json =
        totals()
            .put("to_revision", header.number("revision"))
            .put("to_time", header.has("time") ? header.text("time") : null)
            .put("changes", changes.values().stream().limit(limit).map(BackupRevert::json).toList())
            .put("more", changes.size() > limit)
            .put("revision", revision);
    List<List<ImportEntry>> batches = batches();
    String heading =
        "Revert to "
            + RevertPreview.revision(json, "to_revision", "to_time", times)
            + " from the backup"
            + (batches.size() > 1 ? ", in " + batches.size() + " revisions" : "");
    List<List<ImportEntry>> puts =
        batches.stream().filter(batch -> changeOf(batch.get(0)).action() != Action.DELETE).toList();
    RevertPreview.Warning warning = batches.size() > 1 ? budgets.check(puts) : null;
    return new RevertPreview(json, heading, LEASED, warning, () -> submit(batches));
  }

  private Json totals() {
    return Json.object()
        .put("created", count(Action.CREATE))
        .put("updated", count(Action.UPDATE))
        .put("deleted", count(Action.DELETE))
        .put("skipped", count(Action.SKIP));
  }

  private long count(Action action) {
    return changes.values().stream().filter(change -> change.action() == action).count();
  }

  private static Json json(Change change) {
    Json json =
        KeyOutput.json(change.key()).put("action", change.action().name().toLowerCase(Locale.ROOT));
    KeyValue current = change.current();
    ImportEntry target = change.target();
    if (current != null) {
      json.put("current", KeyOutput.json(current));
    }
    if (target != null) {
      Json value = KeyOutput.put(Json.object(), target.value(), "value", "value_base64");
      json.put("target", value.put("content_type", target.contentType()));
    }
    return json;
  }

  /**
   * A deletion has the size of a put without a value. Of several batches, those with the deletions
   * come first, because the new keys may need their room in a quota.
   */
  private List<List<ImportEntry>> batches() {
    List<ImportEntry> deletions = new ArrayList<>();
    List<ImportEntry> puts = new ArrayList<>();
    for (Change change : changes.values()) {
      if (change.action() == Action.DELETE) {
        deletions.add(new ImportEntry(change.key(), Bytes.of(""), null, false));
      } else if (change.action() != Action.SKIP) {
        puts.add(Objects.requireNonNull(change.target()));
      }
    }
    List<ImportEntry> all = new ArrayList<>(deletions);
    all.addAll(puts);
    if (ImportBatches.of(all).size() == 1) {
      return List.of(all);
    }
    List<List<ImportEntry>> batches = new ArrayList<>(ImportBatches.of(deletions));
    batches.addAll(ImportBatches.of(puts));
    return List.copyOf(batches);
  }

  private Json submit(List<List<ImportEntry>> batches) {
    if (batches.size() > 1) {
      batches.forEach(this::requireUnchanged);
    }
    long written = 0;
    long last = revision;
    for (List<ImportEntry> batch : batches) {
      try {
        last = batches.size() > 1 ? budgets.whenAllowed(() -> write(batch)) : write(batch);
      } catch (LockstepException e) {
        if (!e.code().equals("conditions-false")) {
          throw Writes.stoppedAfter(written, e);
        }
        last = 0;
      }
      if (last == 0) {
        throw Writes.stoppedAfter(written, keyChanged());
      }
      written += batch.size();
    }
    return totals().put("revision", last);
  }

  /** Returns the new revision, or 0 if a key with a large value has changed. */
  private long write(List<ImportEntry> batch) {
    if (LargeValues.isLarge(batch.get(0))) {
      return LargeValues.putIfUnchanged(api, batch.get(0), modRevision(batch.get(0)));
    }
    Json steps = Json.array();
    for (ImportEntry entry : batch) {
      byte[] key = entry.key().toArray();
      steps.add(
          changeOf(entry).action() == Action.DELETE
              ? Json.object().put("delete_b64", key)
              : ImportBatches.step(entry).put("content_type", contentType(entry)));
    }
    Json transaction = Json.object().put("if", conditions(batch)).put("then", steps);
    return api.call(ApiRequest.post("/v1/txn").body(transaction)).json().number("revision");
  }

  /** A change during the prompt must stop the revert before its first write. */
  private void requireUnchanged(List<ImportEntry> batch) {
    Json check = Json.object().put("if", conditions(batch)).put("then", Json.array());
    try {
      api.call(ApiRequest.post("/v1/txn").body(check));
    } catch (ConflictException e) {
      throw keyChanged();
    }
  }

  private Json conditions(List<ImportEntry> batch) {
    Json conditions = Json.array();
    for (ImportEntry entry : batch) {
      byte[] key = entry.key().toArray();
      conditions.add(Json.object().put("key_b64", key).put("mod_revision", modRevision(entry)));
    }
    return conditions;
  }

  private static CommandException keyChanged() {
    return CommandException.refused("a key changed after the preview: run the command again");
  }

  private long modRevision(ImportEntry entry) {
    KeyValue current = changeOf(entry).current();
    return current == null ? 0 : current.modRevision();
  }

  private Change changeOf(ImportEntry entry) {
    return Objects.requireNonNull(changes.get(entry.key()));
  }
}
