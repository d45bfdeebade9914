package io.lockstep.kv.watch;

import io.lockstep.kv.command.LeaseId;

/** An object that exists when a watch begins. */
public sealed interface InitialStateItem {
  /**
   * An object that the watch reports as a synthetic event that would create it. The original event
   * may have been compacted.
   */
  record AsEvent(Event event) implements InitialStateItem {}

  /**
   * A live lease whose end the watch will report. It needs its own item type, because there is no
   * event for the start of a lease.
   */
  record LiveLease(LeaseId lease) implements InitialStateItem {}
}
