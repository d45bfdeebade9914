package io.lockstep.kv.watch;

import io.lockstep.kv.key.KeySpace;
import java.util.Arrays;
import java.util.List;

/**
 * Consecutive revisions, and the keys at the last of them. To get the keys at an earlier revision,
 * the chunk undoes the later changes. Immutable, except for its cached digest.
 */
final class RevisionChunk {
  /**
   * The maximum number of changes in a chunk. Only a chunk with a single revision can exceed it.
   * This limits how many changes a read at an old revision must undo.
   */
  static final int CHANGES_MAX = 64;

  private final Revision[] revisions;
  private final KeySpace keys;
  private final int changes;

  /** The sum of the revisions' digests; 0 until it is computed. */
  private volatile long digests;

  private RevisionChunk(Revision[] revisions, KeySpace keys, int changes) {
    this.revisions = revisions;
    this.keys = keys;
    this.changes = changes;
  }

  /**
   * A chunk of one revision.
   *
   * @param keys the keys at that revision
   */
  static RevisionChunk of(Revision only, KeySpace keys) {
    return new RevisionChunk(new Revision[] {only}, keys, only.events().size());
  }

  boolean hasRoomFor(List<Event> events) {
    return changes + events.size() <= CHANGES_MAX;
  }

  /**
   * Returns this chunk with another revision. {@link #hasRoomFor} must be true for its events.
   *
   * @param keysAfter the keys after that revision
   */
  RevisionChunk with(Revision next, KeySpace keysAfter) {
    Revision[] more = Arrays.copyOf(revisions, revisions.length + 1);
    more[revisions.length] = next;
    return new RevisionChunk(more, keysAfter, changes + next.events().size());
  }

  /**
   * Returns this chunk without the revisions before {@code number}. Revision {@code number} must be
   * in this chunk.
   */
  RevisionChunk from(long number) {
    int removed = position(number);
    if (removed == 0) {
      return this;
    }
    int removedChanges = 0;
    for (int i = 0; i < removed; i++) {
      removedChanges += revisions[i].events().size();
    }
    Revision[] kept = Arrays.copyOfRange(revisions, removed, revisions.length);
    return new RevisionChunk(kept, keys, changes - removedChanges);
  }

  int size() {
    return revisions.length;
  }

  Revision get(int position) {
    return revisions[position];
  }

  Revision first() {
    return revisions[0];
  }

  Revision last() {
    return revisions[revisions.length - 1];
  }

  /** The position of a revision, which must be in this chunk. */
  int position(long number) {
    return (int) (number - first().number());
  }

  /** The keys at the last revision. */
  KeySpace keys() {
    return keys;
  }

  /** The keys at a revision, which must be in this chunk. */
  KeySpace keysAt(long number) {
    KeySpace past = keys;
    for (int i = revisions.length - 1; i > position(number); i--) {
      for (Event event : revisions[i].events().reversed()) {
        if (event instanceof Event.OfKey change) {
          past = past.replaced(change.current(), change.previous());
        }
      }
    }
    return past;
  }

  /**
   * The sum of the revisions' digests. Summing makes the digest of a log independent of where its
   * chunks begin and end.
   */
  long sumOfDigests() {
    long sum = digests;
    if (sum == 0) {
      for (Revision revision : revisions) {
        sum += revision.digest();
      }
      digests = sum;
    }
    return sum;
  }
}
