package io.lockstep.cli.data;

import io.lockstep.cli.common.CommandException;
import io.lockstep.client.Consistency;
import io.lockstep.client.KeyValues;
import io.lockstep.client.Lockstep;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that choose the state from which keys are read. */
final class ReadOptions {
  @Mixin final StaleOption consistency = new StaleOption();

  @Option(
      names = "--revision",
      paramLabel = "REVISION",
      description = "Read the state at this revision.")
  @Nullable Long revision;

  KeyValues keys(Lockstep lockstep) {
    if (revision != null && consistency.stale) {
      throw CommandException.usage("--revision and --stale exclude each other: give one of them");
    }
    if (revision != null) {
      return lockstep.kv().withConsistency(Consistency.atRevision(revision));
    }
    return consistency.stale ? lockstep.kv().withConsistency(Consistency.stale()) : lockstep.kv();
  }
}
