package io.lockstep.cli.keys;

import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Input;
import io.lockstep.cli.common.Progress;
import io.lockstep.cli.common.Text;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep kv import}. */
@Command(
    description = {
      "Write the keys of a file into the cluster.",
      "The command reads the JSON of 'lockstep kv export', 'consul kv export' and 'etcdctl get -w"
          + " json'. It replaces existing keys and deletes none. It checks the whole file and your"
          + " permissions before the first write. Each transaction writes up to 256 keys or 1 MiB,"
          + " so clients can see a part of a larger file. A value above 512 KiB is written through"
          + " etcd's API, without a content type, and it cannot have a condition such as --if-lock."
    },
    footer = "Example: etcdctl get app/ --prefix -w json | lockstep kv import -")
public final class ImportCommand extends ClusterCommand {
  private static final int OPEN_CHECKS_MAX = 4;

  @Parameters(
      paramLabel = "FILE",
      description = "The file, or - for the standard input.",
      converter = CallerBytes.Any.class)
  String file = "";

  @Option(names = "--prefix", paramLabel = "PREFIX", description = "Put this text before each key.")
  String prefix = "";

  @Option(
      names = "--include-leased",
      description = "Also write the keys that had a lease. They become permanent.")
  boolean includeLeased;

  @Option(
      names = "--dry-run",
      description = "Check the file and your permissions, but write nothing.")
  boolean dryRun;

  @Mixin final GuardOptions guards = new GuardOptions();

  private final AtomicLong checked = new AtomicLong();
  private final AtomicLong written = new AtomicLong();

  @Override
  @SuppressWarnings("try") // The progress report only needs to be closed.
  protected int run() throws IOException {
    ImportFile.Content content;
    List<ImportEntry> entries;
    try (Progress progress = output().progress(this::progress);
        InputStream in = Input.open(file, invocation())) {
      content = ImportFile.read(in, Input.name(file), Bytes.of(prefix));
      entries = content.entries().stream().filter(e -> includeLeased || !e.leased()).toList();
      List<List<ImportEntry>> batches = ImportBatches.of(entries);
      boolean hasLargeValue = entries.stream().anyMatch(LargeValues::isLarge);
      if (hasLargeValue && guards.conditions(null).length > 0) {
        throw CommandException.usage(
            "a write of a value above 512 KiB cannot have a condition such as --if-lock: import"
                + " without the condition");
      }
      if (dryRun || hasLargeValue || batches.size() > 1) {
        checkAll(batches);
      }
      if (!dryRun) {
        batches.forEach(this::write);
      }
    }
    report(entries.size(), content.entries().size() - entries.size(), content.withFlags());
    return ExitStatus.OK;
  }

  private String progress() {
    if (written.get() > 0) {
      return "wrote " + written.get() + " of " + checked.get() + " keys";
    }
    return checked.get() > 0 ? "checked " + checked.get() + " keys" : "reading " + Input.name(file);
  }

  /** Checks change nothing, so they overlap. The failure is that of the first refused batch. */
  private void checkAll(List<List<ImportEntry>> batches) {
    Deque<Background<Integer>> open = new ArrayDeque<>();
    for (List<ImportEntry> batch : batches) {
      if (checked.get() == 0) { // Alone, the first check creates the client and tries the login.
        checked.addAndGet(check(batch));
        continue;
      }
      if (open.size() == OPEN_CHECKS_MAX) {
        checked.addAndGet(open.remove().await());
      }
      open.add(new Background<>(() -> check(batch)));
    }
    open.forEach(check -> checked.addAndGet(check.await()));
  }

  /**
   * Returns the number of keys. The cluster also checks the syntax and the permissions of a branch
   * that does not run. Neither depends on the values, so they stay out of the log.
   */
  private int check(List<ImportEntry> batch) {
    List<Json> steps = batch.stream().map(ImportBatches::stepWithoutValue).toList();
    send(Json.object().put("then", List.of()).put("else", steps));
    return batch.size();
  }

  private void write(List<ImportEntry> batch) {
    try {
      if (LargeValues.isLarge(batch.get(0))) {
        LargeValues.put(api(), batch.get(0));
      } else {
        send(Json.object().put("then", batch.stream().map(ImportBatches::step).toList()));
      }
    } catch (LockstepException e) {
      throw Writes.stoppedAfter(written.get(), e);
    }
    written.addAndGet(batch.size());
  }

  private void send(Json transaction) {
    api().call(guards.addTo(ApiRequest.post("/v1/txn")).body(transaction));
  }

  private void report(long imported, long skipped, long withFlags) {
    if (skipped > 0) {
      output()
          .warn(
              "skipped "
                  + Text.count(skipped, "key")
                  + " with a lease: --include-leased writes such keys as permanent keys");
    }
    if (withFlags > 0) {
      output()
          .warn(
              "ignored the flags of "
                  + Text.count(withFlags, "key")
                  + ": Lockstep stores no flags");
    }
    output()
        .result(
            Json.object().put("imported", imported).put("skipped", skipped).put("dry_run", dryRun),
            (dryRun ? "Would import " : "Imported ") + Text.count(imported, "key") + ".");
  }
}
