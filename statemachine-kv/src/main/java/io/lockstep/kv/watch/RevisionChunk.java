package io.lockstep.kv.watch;

import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.map.Weighted;
import java.util.Arrays;

/**
 * Neighbouring revisions of a series, and the keys at the last of them. To get the keys at an
 * earlier revision, the chunk undoes the later changes. Immutable, except for its cached digest.
 */
final class RevisionChunk implements Weighted {
  /**
   * The maximum number of changes in a chunk. Only a chunk with a single revision can exceed it.
   * This limits how many changes a read at an old revision must undo.
   */
  static final int CHANGES_MAX = 64;

  private final StoredRevision[] revisions;
  private final KeySpace keys;
  private final int changes;

  /** The sum of the revisions' digests; 0 until it is computed. */
  private volatile long digests;

  private RevisionChunk(StoredRevision[] revisions, KeySpace keys, int changes) {
    this.revisions = revisions;
    this.keys = keys;
    this.changes = changes;
  }

  /**
   * A chunk of one revision.
   *
   * @param keys the keys at that revision
   */
  static RevisionChunk of(StoredRevision only, KeySpace keys) {
    return new RevisionChunk(new StoredRevision[] {only}, keys, only.changes());
  }

  boolean hasRoomFor(StoredRevision next) {
    return changes + next.changes() <= CHANGES_MAX;
  }

  /**
   * Returns this chunk with another revision. {@link #hasRoomFor} must be true for it.
   *
   * @param keysAfter the keys after that revision
   */
  RevisionChunk with(StoredRevision next, KeySpace keysAfter) {
    StoredRevision[] more = Arrays.copyOf(revisions, revisions.length + 1);
    more[revisions.length] = next;
    return new RevisionChunk(more, keysAfter, changes + next.changes());
  }

  /** Returns this chunk without the revisions before {@code number}. At least one must stay. */
  RevisionChunk from(long number) {
    int removed = position(number);
    if (removed == 0) {
      return this;
    }
    int removedChanges = 0;
    for (int i = 0; i < removed; i++) {
      removedChanges += revisions[i].changes();
    }
    StoredRevision[] kept = Arrays.copyOfRange(revisions, removed, revisions.length);
    return new RevisionChunk(kept, keys, changes - removedChanges);
  }

  /** Each chunk weighs 1, so that a map finds one by its rank. */
  @Override
  public long weightBytes() {
    return 1;
  }

  int size() {
    return revisions.length;
  }

  StoredRevision get(int position) {
    return revisions[position];
  }

  StoredRevision first() {
    return revisions[0];
  }

  StoredRevision last() {
    return revisions[revisions.length - 1];
  }

  /** The position of the first revision from {@code number} on; the size if there is none. */
  int position(long number) {
    int low = 0;
    int high = revisions.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (revisions[middle].number() < number) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** The keys at a revision, which must be in this chunk. */
  KeySpace keysAt(long number) {
    KeySpace past = keys;
    for (int i = revisions.length - 1; revisions[i].number() > number; i--) {
      for (Event event : revisions[i].unpacked().events().reversed()) {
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
      for (StoredRevision revision : revisions) {
        sum += revision.unpacked().digest();
      }
      digests = sum;
    }
    return sum;
  }
}
