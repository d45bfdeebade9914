package io.lockstep.http.cluster;

import io.lockstep.http.request.Utf8;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.quota.Folders;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.Revision;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Estimates the share of each prefix and user in the history, from a fixed number of samples. */
final class HistoryWriters {
  private static final int SAMPLES = 100;
  private static final int PERCENT_MIN = 10;
  private static final int NAME_BYTES_MAX = 200;

  /** A prefix or a user, and the percentage of the history that it has written. */
  record Writer(QuotaSubject subject, int percent) {}

  private HistoryWriters() {}

  /** The writers of a tenth of the history or more, the largest first. */
  static List<Writer> of(KvView view) {
    EventLog log = view.events();
    SortedMap<QuotaSubject, Integer> counts = new TreeMap<>();
    for (int i = 0; i < SAMPLES; i++) {
      Revision revision = sample(log, i);
      List<Event> events = revision.events();
      if (!events.isEmpty()
          && events.get((int) ((long) events.size() * i / SAMPLES)) instanceof Event.OfKey change) {
        counts.merge(prefixOf(view, change.key()), 1, Integer::sum);
      }
      String author = revision.stamp().author();
      if (!author.equals(Principal.ANONYMOUS.user()) && view.access().user(author) != null) {
        counts.merge(QuotaSubject.user(author), 1, Integer::sum);
      }
    }
    return counts.entrySet().stream()
        .map(count -> new Writer(count.getKey(), count.getValue() * 100 / SAMPLES))
        .filter(writer -> writer.percent() >= PERCENT_MIN && isPlainText(writer.subject().name()))
        .sorted(Comparator.comparingInt(Writer::percent).reversed())
        .toList();
  }

  /** The percentage of the history that changes of ZooKeeper's tree take. */
  static int percentOfTree(KvView view) {
    int count = 0;
    for (int i = 0; i < SAMPLES; i++) {
      List<Event> events = sample(view.events(), i).events();
      count += !events.isEmpty() && events.getFirst() instanceof Event.OfNode ? 1 : 0;
    }
    return count * 100 / SAMPLES;
  }

  private static Revision sample(EventLog log, int i) {
    return atWeight(log, log.weightBytes() * (2 * i + 1) / (2 * SAMPLES));
  }

  /** The revision that has the byte at this distance from the end of the history. */
  private static Revision atWeight(EventLog log, long bytesAfter) {
    long latest = log.latest().number();
    boolean isInLatest = log.weightBytes() - log.weightBefore(latest) > bytesAfter;
    return log.at(
        isInLatest ? latest : Math.max(log.compacted() + 1, log.floorByWeight(bytesAfter)));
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

  /** Whether a command line can name the subject. */
  private static boolean isPlainText(Bytes name) {
    return name.length() <= NAME_BYTES_MAX
        && Utf8.valid(name)
        && Utf8.printable(name.utf8()).equals(name.utf8());
  }
}
