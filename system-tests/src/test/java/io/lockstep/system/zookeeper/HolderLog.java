package io.lockstep.system.zookeeper;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The holders of one lock and their connections, on one clock. Thread-safe.
 *
 * <p>A client counts as connected from its own report until its own report of the opposite, or
 * until no frame has reached it for two thirds of its timeout. A client that takes longer to notice
 * silence is paused, and the promise does not cover it. So a slow machine causes no overlap, but a
 * node that answers a client for too long does.
 */
final class HolderLog {
  private final long silenceNanos;
  private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();

  enum Kind {
    /** Bytes from a node have reached the client. */
    HEARD,
    CONNECTED,
    DISCONNECTED,
    /** The client has learned that its session is over. */
    LOST,
    ACQUIRED,
    /** The client is about to delete its node. */
    RELEASED
  }

  /** The {@code czxid} is that of the lock's node for {@link Kind#ACQUIRED}, and else 0. */
  record Entry(long nanos, String client, Kind kind, long czxid) {}

  /**
   * The result of a check.
   *
   * @param expiries how often the lock went to another client without a release
   */
  record Verdict(List<String> violations, int expiries) {}

  HolderLog(Duration sessionTimeout) {
    silenceNanos = sessionTimeout.toNanos() * 2 / 3;
  }

  void add(String client, Kind kind) {
    add(new Entry(System.nanoTime(), client, kind, 0));
  }

  void add(Entry entry) {
    entries.add(entry);
  }

  /** The latest acquisition. */
  Optional<Entry> lastGrant() {
    return entries.stream()
        .filter(entry -> entry.kind() == Kind.ACQUIRED)
        .max(Comparator.comparingLong(Entry::nanos));
  }

  Verdict check() {
    Replay replay = new Replay();
    entries.stream().sorted(Comparator.comparingLong(Entry::nanos)).forEachOrdered(replay::apply);
    return new Verdict(replay.violations, replay.expiries);
  }

  private final class Replay {
    final List<String> violations = new ArrayList<>();
    int expiries;
    private final Map<String, Long> lastHeard = new HashMap<>();
    private final Set<String> connected = new HashSet<>();
    private final Map<String, Entry> holders = new TreeMap<>();
    private @Nullable Entry lastGrant;
    private boolean released;

    void apply(Entry entry) {
      connected.removeIf(client -> entry.nanos() - lastHeard.get(client) >= silenceNanos);
      String client = entry.client();
      switch (entry.kind()) {
        case HEARD -> lastHeard.put(client, entry.nanos());
        case CONNECTED -> {
          if (entry.nanos() - Objects.requireNonNull(lastHeard.get(client)) < silenceNanos) {
            connected.add(client);
          }
          checkOverlap(entry);
        }
        case DISCONNECTED -> connected.remove(client);
        case LOST -> {
          connected.remove(client);
          holders.remove(client);
        }
        case ACQUIRED -> {
          grant(entry);
          checkOverlap(entry);
        }
        case RELEASED -> {
          holders.remove(client);
          released |= lastGrant != null && lastGrant.client().equals(client);
        }
      }
    }

    private void grant(Entry grant) {
      if (lastGrant != null && grant.czxid() <= lastGrant.czxid()) {
        violations.add("the czxid does not rise: " + lastGrant + ", then " + grant);
      }
      if (lastGrant != null && !released && !lastGrant.client().equals(grant.client())) {
        expiries++;
      }
      holders.put(grant.client(), grant);
      lastGrant = grant;
      released = false;
    }

    private void checkOverlap(Entry now) {
      List<Entry> believers =
          holders.values().stream().filter(grant -> connected.contains(grant.client())).toList();
      if (believers.size() > 1) {
        violations.add("two connected holders at " + now + ": " + believers);
      }
    }
  }
}
