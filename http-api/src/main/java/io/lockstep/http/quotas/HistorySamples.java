package io.lockstep.http.quotas;

import io.lockstep.frontend.request.Utf8;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.quota.Folders;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.Revision;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Estimates the shares in the history, from a fixed number of samples. */
public final class HistorySamples {
  public static final int PERCENT_MIN = 10;
  private static final int NAME_BYTES_MAX = 200;

  /** One percent of the history. */
  public record Sample(Revision revision, Event event) {}

  /** A lock, election or semaphore, or all with a prefix, and its share of the history. */
  public record LockShare(ObjectKind kind, Bytes name, boolean isPrefix, int percent) {
    private Need need() {
      return isPrefix
          ? new Need.OnRange(kind, Verb.READ, KeyRange.prefix(name))
          : new Need.OnName(kind, Verb.READ, name);
    }
  }

  private HistorySamples() {}

  public static List<Sample> of(EventLog log) {
    List<Sample> samples = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      Revision revision = atWeight(log, log.weightBytes() * (2 * i + 1) / 200);
      List<Event> events = revision.events();
      if (!events.isEmpty()) {
        samples.add(
            new Sample(revision, withoutLease(events, (int) ((long) events.size() * i / 100))));
      }
    }
    return samples;
  }

  /** The end of a lease counts for its neighbour, which has ended with it. */
  private static Event withoutLease(List<Event> events, int position) {
    boolean isOfLease = events.get(position) instanceof Event.OfLease && events.size() > 1;
    return events.get(isOfLease ? Math.abs(position - 1) : position);
  }

  /** The revision that has the byte at this distance from the end of the history. */
  private static Revision atWeight(EventLog log, long bytesAfter) {
    long latest = log.latest().number();
    boolean isInLatest = log.weightAfter(latest - 1) > bytesAfter;
    return log.at(
        isInLatest ? latest : Math.max(log.compacted() + 1, log.floorByWeight(bytesAfter)));
  }

  /**
   * The names with a tenth of the history or more, the largest first. The others count for their
   * top folders.
   *
   * @param reader the permissions of the client; null if it may see everything
   */
  public static List<LockShare> locks(List<Sample> samples, @Nullable Authorization reader) {
    Map<LockName, Integer> names = new TreeMap<>();
    for (Sample sample : samples) {
      if (sample.event instanceof Event.OfGrant grant) {
        names.merge(new LockName(grant.kind(), grant.name()), 1, Integer::sum);
      }
    }
    List<LockShare> shares = new ArrayList<>();
    Map<LockName, Integer> prefixes = new TreeMap<>();
    names.forEach((name, count) -> {
      if (count >= PERCENT_MIN) {
        shares.add(new LockShare(ObjectKind.of(name.kind()), name.text(), false, count));
      } else {
        prefixes.merge(new LockName(name.kind(), prefixOf(name.text())), count, Integer::sum);
      }
    });
    prefixes.forEach((name, count) ->
        shares.add(new LockShare(ObjectKind.of(name.kind()), name.text(), true, count)));
    return shares.stream()
        .filter(share -> share.percent >= PERCENT_MIN && isPlainText(share.name))
        .filter(share -> reader == null || reader.allows(share.need()))
        .sorted(Comparator.comparingInt(LockShare::percent).reversed())
        .toList();
  }

  /** Names of locks often end with an id, as in {@code orders/17} or {@code order-17}. */
  private static Bytes prefixOf(Bytes name) {
    Bytes folder = Folders.folderOf(name, Bytes.EMPTY);
    for (int i = 1; folder == null && i < name.length(); i++) {
      if (":-_.".indexOf(name.at(i)) >= 0) {
        folder = name.slice(0, i + 1);
      }
    }
    return folder == null ? Bytes.EMPTY : folder;
  }

  /** Whether a message and a command line can show the name. */
  public static boolean isPlainText(Bytes name) {
    return name.length() <= NAME_BYTES_MAX
        && Utf8.valid(name)
        && Utf8.printable(name.utf8()).equals(name.utf8());
  }
}
