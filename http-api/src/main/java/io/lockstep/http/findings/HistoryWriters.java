package io.lockstep.http.findings;

import io.lockstep.http.quotas.HistorySamples;
import io.lockstep.http.quotas.HistorySamples.Sample;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.quota.Folders;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Estimates the share of each prefix and user in the history. */
final class HistoryWriters {

  /** A prefix or a user, and the percentage of the history that it has written. */
  record Writer(QuotaSubject subject, int percent) {}

  private HistoryWriters() {}

  /** The writers of a tenth of the history or more, the largest first. */
  static List<Writer> of(KvView view, List<Sample> samples) {
    SortedMap<QuotaSubject, Integer> counts = new TreeMap<>();
    for (Sample sample : samples) {
      if (sample.event() instanceof Event.OfKey change) {
        counts.merge(prefixOf(view, change.key()), 1, Integer::sum);
      }
      String author = sample.revision().stamp().author();
      if (!author.equals(Principal.ANONYMOUS.user()) && view.access().user(author) != null) {
        counts.merge(QuotaSubject.user(author), 1, Integer::sum);
      }
    }
    return counts.entrySet().stream()
        .map(count -> new Writer(count.getKey(), count.getValue()))
        .filter(writer -> writer.percent() >= HistorySamples.PERCENT_MIN)
        .filter(writer -> HistorySamples.isPlainText(writer.subject().name()))
        .sorted(Comparator.comparingInt(Writer::percent).reversed())
        .toList();
  }

  /** The percentage of the history that events of this type take. */
  static long percentOf(Class<? extends Event> type, List<Sample> samples) {
    return samples.stream().map(Sample::event).filter(type::isInstance).count();
  }

  /** The longest prefix with a quota, or else the top folder, or else the key itself. */
  private static QuotaSubject prefixOf(KvView view, Bytes key) {
    List<Quota> quotas = view.usage().quotas().covering(key, new WorkMeter());
    if (!quotas.isEmpty()) {
      return quotas.getLast().subject();
    }
    Bytes folder = Folders.folderOf(key, Bytes.EMPTY);
    return QuotaSubject.prefix(folder == null ? key : folder);
  }
}
