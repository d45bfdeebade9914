package io.lockstep.client;

import java.util.List;
import java.util.Optional;

/** One result of a {@link Watch}. */
public sealed interface WatchEvent {

  /**
   * All changes that one revision made to the watched keys.
   *
   * @param revision the revision; to continue in another process, watch from the next one
   * @param stamp the time and author of the revision
   * @param changes at least one change
   */
  record Changes(long revision, Optional<Stamp> stamp, List<Change> changes) implements WatchEvent {
    /** Copies the list. */
    public Changes {
      changes = List.copyOf(changes);
    }
  }

  /**
   * All watched keys at one revision. The changes after this revision follow.
   *
   * @param revision the revision of the state
   * @param items the keys, in order
   */
  record State(long revision, List<KeyValue> items) implements WatchEvent {
    /** Copies the list. */
    public State {
      items = List.copyOf(items);
    }
  }

  /**
   * The watch cannot continue where it was. Discard everything that you derived from earlier
   * events. The next event is a {@link State}, whose revision can be lower than earlier ones.
   *
   * @param reason {@code compacted} if the history no longer has the next changes, {@code
   *     cluster-mismatch} if the cluster was restored or recreated, {@code diverged} if the state
   *     of the node was wrong
   */
  record Reset(String reason) implements WatchEvent {}
}
