package io.lockstep.client;

import java.util.List;
import java.util.Optional;

/** The preview of a revert, which returns the keys with a prefix to an earlier revision. */
public interface Revert {
  /** Returns the revision to which the keys return. */
  long toRevision();

  /** Returns the first 1,000 keys that differ from that revision, in order. */
  List<Difference> differences();

  /** Returns the number of all keys with this action. */
  long count(Action action);

  /**
   * Makes all changes at one new revision, and returns the revision of the resulting state.
   *
   * @throws LockstepException with the code {@code keys-changed} if a key with the prefix was
   *     written, created or deleted after the preview
   */
  long apply();

  /**
   * A key that differs.
   *
   * @param action the effect of the revert
   * @param key the key
   * @param current empty if the key does not exist
   * @param target empty if the key did not exist at the earlier revision
   */
  record Difference(
      Action action, Bytes key, Optional<KeyValue> current, Optional<KeyValue> target) {}

  /** The effects of a revert on a key. */
  enum Action {
    /** The key was deleted, and returns. */
    CREATE,
    /** The key gets its earlier value, content type and lease. */
    UPDATE,
    /** The key did not exist, and is deleted. */
    DELETE,
    /** The key stays as it is, because its earlier lease has ended. */
    SKIP
  }
}
