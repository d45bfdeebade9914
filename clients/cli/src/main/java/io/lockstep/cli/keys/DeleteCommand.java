package io.lockstep.cli.keys;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.KeyRequests;
import io.lockstep.cli.common.Progress;
import io.lockstep.cli.common.Text;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import io.lockstep.client.KeyValue;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Page;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockstep kv delete}. */
@Command(description = "Delete a key, or all keys with a prefix.")
public final class DeleteCommand extends ClusterCommand {
  private static final int BATCH_KEYS = 10_000;
  private static final int PREVIEW_KEYS = 100;

  @Mixin final KeyArgument key = new KeyArgument();

  @Option(
      names = "--prefix",
      description = "Delete all keys that start with KEY, up to 10000 at one revision.")
  boolean prefix;

  @Option(names = "--all", description = "Allow the empty prefix, which deletes every key.")
  boolean all;

  @Option(
      names = "--if-revision",
      paramLabel = "REVISION",
      description =
          "Delete the key only if it was last changed at this revision (its mod_revision).")
  @Nullable Long ifRevision;

  @Option(
      names = "--dry-run",
      description = "With --prefix: only count the keys, and list up to 100.")
  boolean dryRun;

  @Mixin final GuardOptions guards = new GuardOptions();

  @Override
  protected int run() {
    if (all && !(prefix && key.bytes().size() == 0)) {
      throw CommandException.usage("--all needs the empty prefix: give --prefix '' or omit --all");
    }
    if (dryRun && !prefix) {
      throw CommandException.usage("--dry-run needs --prefix: 'lockstep kv get' shows one key");
    }
    if (prefix && ifRevision != null) {
      throw CommandException.usage("--if-revision applies to one key: omit it or --prefix");
    }
    if (prefix && key.bytes().size() == 0 && !all) {
      throw CommandException.usage("the empty prefix deletes every key: add --all to confirm that");
    }
    if (dryRun) {
      preview();
      return ExitStatus.OK;
    }
    long deleted = prefix ? deletePrefix() : deleteKey();
    output()
        .result(
            Json.object().put("deleted", deleted), "Deleted " + Text.count(deleted, "key") + ".");
    return ExitStatus.OK;
  }

  private void preview() {
    Page page = lockstep().kv().page(key.bytes(), PREVIEW_KEYS);
    List<Bytes> keys = page.items().stream().map(KeyValue::key).toList();
    long count = page.count();
    if (!output().isJson()) {
      keys.forEach(name -> output().line("delete " + name));
      if (count > keys.size()) {
        output().line("... and " + Text.count(count - keys.size(), "more key"));
      }
    }
    output()
        .result(
            Json.object()
                .put("deleted", count)
                .put("items", keys.stream().map(KeyOutput::json).toList())
                .put("dry_run", true),
            "Would delete " + Text.count(count, "key") + ".");
  }

  private long deleteKey() {
    if (!lockstep().kv().delete(key.single(), guards.conditions(ifRevision))) {
      throw key.notFound();
    }
    return 1;
  }

  @SuppressWarnings("try") // The progress report only needs to be closed.
  private long deletePrefix() {
    AtomicLong deleted = new AtomicLong();
    try (Progress progress = output().progress(() -> "deleted " + deleted.get() + " keys")) {
      Json result;
      do {
        result = api().call(prefixRequest()).json();
        deleted.addAndGet(result.number("deleted"));
      } while (result.flag("more"));
    } catch (LockstepException e) {
      throw Writes.stoppedAfter(deleted.get(), e);
    }
    return deleted.get();
  }

  private ApiRequest prefixRequest() {
    return guards
        .addTo(KeyRequests.of(ApiRequest::delete, "/v1/kv/", key.bytes()))
        .query("prefix", true)
        .query("all", all ? true : null)
        .query("limit", BATCH_KEYS);
  }
}
