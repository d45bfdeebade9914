package io.lockstep.cli.keys;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Invocation;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Times;
import io.lockstep.cli.history.PastPoint;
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
      converter = RevisionConverter.class,
      description = "Read the state at this revision.")
  @Nullable Long revision;

  @Option(
      names = "--at",
      paramLabel = "WHEN",
      description = "Read the state at " + PastPoint.FORMS + ".")
  @Nullable String at;

  KeyValues keys(Lockstep lockstep, Invocation invocation, Output output) {
    if (at != null) {
      if (revision != null || consistency.stale) {
        throw CommandException.usage("--at excludes --revision and --stale: give one of them");
      }
      PastPoint point = PastPoint.parse("--at", at, Times.of(invocation));
      point.refuseIfMeantAsTime(lockstep.http());
      output.note("reading the state of " + point.text());
      return lockstep.kv().withConsistency(point.consistency());
    }
    if (revision != null && consistency.stale) {
      throw CommandException.usage("--revision and --stale exclude each other: give one of them");
    }
    if (revision != null) {
      return lockstep.kv().withConsistency(Consistency.atRevision(revision));
    }
    return consistency.stale ? lockstep.kv().withConsistency(Consistency.stale()) : lockstep.kv();
  }
}
