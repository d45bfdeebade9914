package io.lockstep.kv.watch;

import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.key.CounterValue;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The keys whose history begins later than that of the others, because revisions of counters have
 * left it (ADR 48). These are replicated rules.
 *
 * @param upTo the last revision at which these keys cannot be read; 0 if there are none. The next
 *     revision changes data
 * @param prefixes cover the keys of all those revisions. They are sorted, and none begins with
 *     another
 */
record CompactedCounters(long upTo, List<Bytes> prefixes) {
  static final CompactedCounters NONE = new CompactedCounters(0, List.of());

  static final int PREFIXES_MAX = 64;

  /** Whether the events change keys, and change no other data than numbers on a lease. */
  static boolean changeOnlyCounters(List<Event> events) {
    boolean changeKeys = false;
    for (Event event : events) {
      if (event instanceof Event.OfNode
          || event instanceof Event.OfKey change && !isOfCounter(change)) {
        return false;
      }
      changeKeys |= event instanceof Event.OfKey;
    }
    return changeKeys;
  }

  private static boolean isOfCounter(Event.OfKey change) {
    KeyRecord record = change.current() != null ? change.current() : change.previous();
    return record != null
        && record.meta().lease() != null
        && CounterValue.parse(record.value()) != null;
  }

  boolean covers(Bytes key) {
    int after = countUpTo(key);
    return after > 0 && key.startsWith(prefixes.get(after - 1));
  }

  /** Whether {@code revision} is the first one at which the covered keys can be read. */
  boolean beginAt(long revision) {
    return upTo > 0 && revision == upTo + 1;
  }

  /** Whether the state of a key just before {@code revision} is lost. */
  boolean lackPastOf(Bytes key, long revision) {
    return revision <= upTo + 1 && covers(key);
  }

  boolean overlaps(KeyRange range) {
    int after = countUpTo(range.from());
    return covers(range.from()) || after < prefixes.size() && range.contains(prefixes.get(after));
  }

  /** The number of prefixes that are not greater than {@code key}. */
  private int countUpTo(Bytes key) {
    int found = Collections.binarySearch(prefixes, key);
    return found >= 0 ? found + 1 : ~found;
  }

  CompactedCounters until(long revision) {
    return new CompactedCounters(revision, prefixes);
  }

  /** Covers another key. If that needs one prefix too many, the two closest ones become one. */
  CompactedCounters with(Bytes key) {
    if (covers(key)) {
      return this;
    }
    CompactedCounters wider = withPrefix(key);
    return wider.prefixes.size() > PREFIXES_MAX ? wider.withPrefix(wider.longestShared()) : wider;
  }

  private CompactedCounters withPrefix(Bytes prefix) {
    List<Bytes> kept = new ArrayList<>(prefixes);
    kept.removeIf(longer -> longer.startsWith(prefix));
    kept.add(~Collections.binarySearch(kept, prefix), prefix);
    return new CompactedCounters(upTo, List.copyOf(kept));
  }

  private Bytes longestShared() {
    Bytes longest = Bytes.EMPTY;
    for (int i = 1; i < prefixes.size(); i++) {
      int length = prefixes.get(i).commonLength(prefixes.get(i - 1), 0);
      if (length > longest.length()) {
        longest = prefixes.get(i).slice(0, length);
      }
    }
    return longest;
  }

  /** Returns the keys that no prefix covers. Takes O(log n) for each prefix. */
  KeySpace removeFrom(KeySpace keys) {
    KeySpace others = keys;
    for (Bytes prefix : prefixes) {
      others = others.removeRange(prefix, (int) others.count(prefix));
    }
    return others;
  }

  /** Returns the keys that a prefix covers. */
  KeySpace selectFrom(KeySpace keys) {
    KeySpace.Builder covered = new KeySpace.Builder();
    for (Bytes prefix : prefixes) {
      for (KeyRecord next : keys.startingAt(prefix).values()) {
        if (!next.key().startsWith(prefix)) {
          break;
        }
        covered.add(next);
      }
    }
    return covered.build();
  }

  Digest addTo(Digest digest) {
    for (Bytes prefix : prefixes) {
      digest.add(prefix);
    }
    return upTo == 0 ? digest : digest.add(upTo);
  }

  void write(ByteWriter out) {
    out.varint(upTo).varint(prefixes.size());
    prefixes.forEach(out::bytes);
  }

  static CompactedCounters read(ByteReader in) {
    long upTo = Fields.number(in);
    List<Bytes> prefixes = new ArrayList<>();
    for (long left = FieldCodec.number(in, PREFIXES_MAX); left > 0; left--) {
      Bytes next = in.bytes();
      if (!prefixes.isEmpty()
          && (next.compareTo(prefixes.getLast()) < 0 || next.startsWith(prefixes.getLast()))) {
        throw new Malformed("the prefixes of compacted counters are not in order");
      }
      prefixes.add(next);
    }
    if (upTo == 0 && !prefixes.isEmpty()) {
      throw new Malformed("the prefixes of compacted counters lack their revision");
    }
    return new CompactedCounters(upTo, List.copyOf(prefixes));
  }
}
