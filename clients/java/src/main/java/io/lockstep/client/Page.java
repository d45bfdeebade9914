package io.lockstep.client;

import java.util.List;
import java.util.Optional;

/** A part of the keys that have a prefix. All pages of one read show the same revision. */
public interface Page {
  /** Returns the keys of this page, in order. */
  List<KeyValue> items();

  /** Returns the revision of the state that the page shows. */
  long revision();

  /** Returns the number of keys on all pages together. */
  long count();

  /**
   * Reads the next page. The result is empty after the last page.
   *
   * @throws LockstepException with the code {@code compacted} if the history no longer has the
   *     revision
   */
  Optional<Page> next();
}
