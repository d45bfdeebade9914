package io.lockstep.cli.keys;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.Progress;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Times;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KeyValues;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Stamp;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep kv list}. */
@Command(description = "List the keys with a prefix, all at one revision.")
public final class ListCommand extends ClusterCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "The prefix (default: all keys).")
  String prefix = "";

  @Option(
      names = "--keys-only",
      description = "Print only the keys, one a line. A file or pipe gets their exact bytes.")
  boolean keysOnly;

  @Option(names = "--limit", paramLabel = "COUNT", description = "List at most this many keys.")
  long limit = Long.MAX_VALUE;

  @Mixin final ReadOptions state = new ReadOptions();

  @Override
  protected int run() {
    if (limit < 1) {
      throw CommandException.usage("--limit is " + limit + ": give at least 1");
    }
    KeyScan scan = scan(state.keys(lockstep(), invocation(), output()));
    if (output().isJson()) {
      KeyOutput.writeAll(scan, this::json, output()::line);
      return ExitStatus.OK;
    }
    if (keysOnly) {
      scan.forEachRemaining(item -> printKey(item.key()));
    } else {
      output().print(table(scan));
    }
    if (scan.isCut()) {
      output().flush();
      output().note("listed " + limit + " of " + scan.count() + " keys");
    }
    return ExitStatus.OK;
  }

  private KeyScan scan(KeyValues keys) {
    try {
      return new KeyScan(keys, prefix, limit);
    } catch (LockstepException refused) {
      if (!prefix.isEmpty() || !refused.code().equals("forbidden")) {
        throw refused;
      }
      KeyScan readable =
          ReadableKeys.scan(lockstep().http(), keys, limit).orElseThrow(() -> refused);
      output().note("this lists only the prefixes and keys that your permissions name");
      return readable;
    }
  }

  private Json json(KeyValue item) {
    return keysOnly ? KeyOutput.json(item.key()) : KeyOutput.json(item);
  }

  private void printKey(Bytes key) {
    if (output().isTerminal()) {
      output().line(key.toString());
    } else {
      output().bytes(key.toArray());
      output().line("");
    }
  }

  @SuppressWarnings("try") // The progress report only needs to be closed.
  private Table table(KeyScan scan) {
    Times times = Times.of(invocation());
    Table table = new Table("KEY", "REVISION", "TIME", "AUTHOR", "LEASE", "VALUE");
    try (Progress progress = output().progress(scan::progress)) {
      scan.forEachRemaining(item ->
          table.row(
              item.key(),
              item.modRevision(),
              item.stamp().map(stamp -> times.format(stamp.time())).orElse(null),
              item.stamp().flatMap(Stamp::author).orElse(null),
              item.lease().orElse(null),
              Fields.preview(item.value())));
    }
    return table;
  }
}
