package io.lockstep.http.findings;

import io.lockstep.http.quotas.HistorySamples;
import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Warns if the history is shorter than configured. */
final class HistoryFindings {
  private static final int WRITERS_MAX = 4;
  private static final long BUDGET_MILLIS = 600_000;

  private HistoryFindings() {}

  /**
   * Returns the findings.
   *
   * @param reader the permissions of the client; null if it may see everything
   */
  static List<Finding> of(KvView view, @Nullable Authorization reader) {
    long shortfall = view.historyShortfallMillis();
    if (shortfall <= 0) {
      return List.of();
    }
    return List.of(
        Finding.ofCluster(
            FindingCode.HISTORY_SHORT,
            shortestHistory(view.events())
                + " reaches back only "
                + (view.limits().historyMillisExpected() - shortfall) / 1_000
                + " s, but history_age_max is "
                + view.limits().historyMillisMax() / 1_000
                + " s: older changes did not fit into a quarter of the quota. "
                + advice(view, reader)));
  }

  private static String shortestHistory(EventLog log) {
    if (log.countersCompacted() > log.compacted()) {
      return "The history of locks and counters";
    }
    return log.grantsCompacted() > log.compacted() ? "The history of locks" : "The history";
  }

  private static String advice(KvView view, @Nullable Authorization reader) {
    List<HistorySamples.Sample> samples = HistorySamples.of(view.events());
    List<HistoryWriters.Writer> writers =
        HistoryWriters.of(view, samples).stream()
            .filter(writer -> isVisible(view, reader, writer.subject()))
            .limit(WRITERS_MAX)
            .toList();
    String remedies = "Raise quota_bytes, lower history_age_max, or set a budget: ";
    long ofTree = HistoryWriters.percentOf(Event.OfNode.class, samples);
    long ofLocks = HistoryWriters.percentOf(Event.OfGrant.class, samples);
    if (ofLocks > Math.max(ofTree, HistoryWriters.percentOf(Event.OfKey.class, samples))) {
      String names =
          HistorySamples.locks(samples, reader).stream()
              .limit(WRITERS_MAX)
              .map(HistoryFindings::describe)
              .collect(Collectors.joining(", "));
      String user =
          writers.stream()
              .map(HistoryWriters.Writer::subject)
              .filter(subject -> subject.kind() == QuotaSubject.Kind.USER)
              .map(HistoryFindings::option)
              .findFirst()
              .orElse("--user=USER");
      return "Locks take %s %%%s. %s%s"
          .formatted(ofLocks, names.isEmpty() ? "" : ": " + names, remedies, command(view, user));
    }
    if (ofTree > (writers.isEmpty() ? 0 : writers.getFirst().percent())) {
      // A prefix covers only keys, so the budget must be that of a user.
      return "Changes of ZooKeeper's tree take "
          + ofTree
          + " %, and 'lockstep tree history' names their users. "
          + remedies
          + command(view, "--user=USER");
    }
    if (writers.isEmpty()) {
      return remedies + command(view, "--prefix=PREFIX");
    }
    return writers.stream()
            .map(HistoryFindings::describe)
            .collect(Collectors.joining(", ", "The largest writers are ", ". "))
        + remedies
        + command(view, option(writers.getFirst().subject()));
  }

  private static String option(QuotaSubject subject) {
    return "--" + subject.kind().text() + "='" + subject.name().utf8().replace("'", "'\\''") + "'";
  }

  private static String describe(HistorySamples.LockShare share) {
    return (share.isPrefix() ? "the %ss '%s*' (%s %%)" : "the %s '%s' (%s %%)")
        .formatted(share.kind().text(), share.name().utf8(), share.percent());
  }

  private static String describe(HistoryWriters.Writer writer) {
    QuotaSubject subject = writer.subject();
    return "the %s '%s' (%s %%)"
        .formatted(subject.kind().text(), subject.name().utf8(), writer.percent());
  }

  /** Proposes a budget that fills half of the history's space in the expected time. */
  private static String command(KvView view, String subject) {
    long periods = Math.max(1, view.limits().historyMillisExpected() / BUDGET_MILLIS);
    long kibibytes = Math.max(1, view.limits().historyBytesMax() / 2 / periods / 1_024);
    return "lockstep quota set " + subject + " --history-bytes=" + kibibytes + "KiB --keep-others";
  }

  /** A reader of the cluster sees the subjects with a quota, and the prefixes that it may read. */
  private static boolean isVisible(
      KvView view, @Nullable Authorization reader, QuotaSubject subject) {
    return reader == null
        || reader.allows(Need.on(ObjectKind.CLUSTER, Verb.ADMIN))
        || view.usage().quotas().get(subject) != null
        || subject.kind() == QuotaSubject.Kind.PREFIX
            && reader.allows(
                new Need.OnRange(ObjectKind.KEY, Verb.READ, KeyRange.prefix(subject.name())));
  }
}
