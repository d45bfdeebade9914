package io.lockstep.frontend.watch;

import io.lockstep.frontend.request.AccessProblems;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.KeyFields;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ShardFields;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.LockChange;
import io.lockstep.kv.watch.WatchStep;
import java.util.Locale;

/** Writes the frames of watches, as server-sent events or as lines of JSON. */
final class WatchFrameWriter {

  private WatchFrameWriter() {}

  /** Writes all selected changes of one revision. */
  static void change(JsonWriter out, WatchFormat format, WatchStep.Frame frame) {
    beginChange(out, format, frame);
    for (Event event : frame.events()) {
      write(out, format, event);
    }
    endItems(out, format);
  }

  /** Begins the changes of one revision. Events follow, then {@link #endItems}. */
  static void beginChange(JsonWriter out, WatchFormat format, WatchStep.Frame frame) {
    begin(out, format, "change", frame.revision());
    KeyFields.write(out.field("revision", frame.revision()), frame.stamp());
    out.name("events").beginArray();
  }

  /** Begins a part of the initial state. Items follow, then {@link #endItems}. */
  static void beginItems(JsonWriter out, WatchFormat format, long revision) {
    // The frame has no id: a client that disconnects during the initial state must begin again.
    begin(out, format, "state", 0);
    out.field("revision", revision).name("items").beginArray();
  }

  static void endItems(JsonWriter out, WatchFormat format) {
    out.endArray();
    end(out, format);
  }

  /** Reports that the initial state is complete. The changes after {@code revision} follow. */
  static void synced(JsonWriter out, WatchFormat format, long revision) {
    begin(out, format, "synced", revision);
    out.field("revision", revision);
    end(out, format);
  }

  /** Reports that no change up to {@code revision} is missing. */
  static void progress(JsonWriter out, WatchFormat format, long revision) {
    begin(out, format, "progress", revision);
    out.field("revision", revision);
    end(out, format);
  }

  /**
   * Reports that no change up to {@code revision} is missing from any watch on a shared stream. The
   * message has no id, because a client cannot resume several watches with one id.
   */
  static void progressOfAll(JsonWriter out, WatchFormat format, long revision) {
    begin(out, format, "progress", 0);
    out.field("revision", revision);
    end(out, format);
  }

  /** Reports that the next changes are compacted. The watch ends. */
  static void gap(JsonWriter out, WatchFormat format, long oldestRevision) {
    begin(out, format, "gap", 0);
    out.field("code", "compacted").field("oldest_revision", oldestRevision);
    end(out, format);
  }

  /**
   * Reports that this node's state has diverged, so the last changes may be wrong. The stream ends.
   */
  static void diverged(JsonWriter out, WatchFormat format, long retryMillis) {
    begin(out, format, "diverged", 0);
    out.field("code", "diverged").field("retry_ms", retryMillis);
    end(out, format);
  }

  /** Reports that the client has lost its token or a permission. The stream ends. */
  static void denied(JsonWriter out, WatchFormat format, Problem reason) {
    begin(out, format, "denied", 0);
    AccessProblems.writeDenial(out, reason);
    end(out, format);
  }

  /**
   * Reports that this node is stopping. The stream ends, and can be resumed on another node after
   * {@code revision}.
   */
  static void goodbye(JsonWriter out, WatchFormat format, long revision, long retryMillis) {
    switch (format.kind()) {
      case EVENTS -> out.plain("retry: " + retryMillis + "\n");
      case LINES -> {}
    }
    begin(out, format, "goodbye", revision);
    out.field("revision", revision).field("retry_ms", retryMillis);
    end(out, format);
  }

  /**
   * Begins a frame. Only a stream with a single watch can be resumed, so the frames of other
   * streams have no id.
   *
   * @param id the revision after which a client can resume the watch; 0 for none
   */
  private static void begin(JsonWriter out, WatchFormat format, String name, long id) {
    switch (format.kind()) {
      case EVENTS -> {
        if (id > 0 && format.watch() == null) {
          out.plain("id: ").plain(Long.toString(id)).plain("\n");
        }
        out.plain("event: ").plain(name).plain("\ndata: ").begin();
      }
      case LINES -> out.begin().field("event", name);
    }
    String watch = format.watch();
    if (watch != null) {
      out.field("watch", watch);
    }
  }

  private static void end(JsonWriter out, WatchFormat format) {
    out.end()
        .plain(
            switch (format.kind()) {
              case EVENTS -> "\n\n";
              case LINES -> "\n";
            });
  }

  /** Writes one event. */
  static void write(JsonWriter out, WatchFormat format, Event event) {
    switch (event) {
      case Event.OfKey key -> KeyFields.write(out.begin(), key, format.previous()).end();
      case Event.OfLock lock -> writeLock(out, lock);
      case Event.OfElection election -> writeElection(out, election);
      case Event.OfSemaphore semaphore -> writeSemaphore(out, semaphore);
      case Event.OfLease lease -> writeLease(out, lease);
      case Event.OfNumber number -> writeNumber(out, number);
      case Event.OfNode _ -> throw new IllegalArgumentException("no watch selects a node");
      case Event.OfOnce once -> writeOnce(out, once);
      case Event.OfShard shard -> ShardFields.write(out.begin(), shard).end();
      case Event.OfMember member -> writeMember(out, member);
    }
  }

  private static void writeNumber(JsonWriter out, Event.OfNumber event) {
    switch (event.kind()) {
      case SEQUENCE ->
          out.begin()
              .field("type", "reserved")
              .key("sequence", event.name())
              .field("next", Long.toString(event.value()));
      case FENCE ->
          out.begin()
              .field("type", "advanced")
              .key("fence", event.name())
              .field("token", event.value());
    }
    out.end();
  }

  private static void writeOnce(JsonWriter out, Event.OfOnce event) {
    out.begin()
        .field(
            "type",
            switch (event.change()) {
              case CLAIMED -> "claimed";
              case DONE -> "done";
              case FREED -> "freed";
            })
        .key("once", event.name())
        .key("period", event.period())
        .field("token", event.token())
        .end();
  }

  private static void writeMember(JsonWriter out, Event.OfMember event) {
    out.begin()
        .field(
            "type",
            switch (event.change()) {
              case ADDED -> "added";
              case PROMOTED -> "promoted";
              case REMOVED -> "removed";
              case ADDRESS -> "client";
            })
        .field("member", event.member().text())
        .field("role", event.role().name().toLowerCase(Locale.ROOT));
    if (!event.address().isEmpty()) {
      out.field("client", event.address());
    }
    out.end();
  }

  private static void writeLock(JsonWriter out, Event.OfLock event) {
    out.begin().field("type", text(event.change())).key("lock", event.name());
    LeaseId lease = event.lease();
    if (event.token() != 0) {
      out.field("mode", text(event.mode()));
      out.field("token", event.token()).field("owner", event.owner());
    }
    if (lease != null) {
      out.field("lease", lease.toString());
    }
    if (event.change() == Event.LockChange.FORCED) {
      out.field("reason", event.reason());
    }
    out.field("queue_length", event.queueLength()).end();
  }

  private static void writeElection(JsonWriter out, Event.OfElection event) {
    out.begin()
        .field(
            "type",
            switch (event.change()) {
              case ELECTED -> "elected";
              case VACANT -> "vacant";
              case VALUE -> "value";
              case CANDIDATES -> "candidates";
            })
        .key("election", event.name());
    LeaseId lease = event.lease();
    if (event.token() != 0) {
      out.field("token", event.token()).field("owner", event.owner());
    }
    if (lease != null) {
      out.field("lease", lease.toString());
    }
    if (event.change().hasValue()) {
      out.content(event.value());
    }
    out.end();
  }

  private static void writeSemaphore(JsonWriter out, Event.OfSemaphore event) {
    out.begin().field("type", text(event.change())).key("semaphore", event.name());
    if (event.token() != 0) {
      out.field("token", event.token())
          .field("owner", event.owner())
          .field("permits", event.permits());
    }
    LeaseId lease = event.lease();
    if (lease != null) {
      out.field("lease", lease.toString());
    }
    out.field("permits_held", event.permitsHeld()).field("queue_length", event.queueLength()).end();
  }

  private static String text(LockChange change) {
    return switch (change) {
      case ACQUIRED -> "acquired";
      case RELEASED -> "released";
      case EXPIRED -> "expired";
      case FORCED -> "forced";
      case QUEUE -> "queue";
    };
  }

  private static String text(LockMode mode) {
    return switch (mode) {
      case EXCLUSIVE -> "exclusive";
      case SHARED -> "shared";
    };
  }

  private static void writeLease(JsonWriter out, Event.OfLease event) {
    out.begin()
        .field(
            "type",
            switch (event.end()) {
              case EXPIRED -> "expired";
              case REVOKED -> "revoked";
              case RELEASED -> "released";
            })
        .field("lease", event.lease().toString())
        .end();
  }
}
