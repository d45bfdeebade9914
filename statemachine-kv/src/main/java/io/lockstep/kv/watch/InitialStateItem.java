package io.lockstep.kv.watch;

import io.lockstep.kv.command.LeaseId;

/** An object that exists when a watch begins. */
public sealed interface InitialStateItem {
  /**
   * The watch reports the object with an event that would create it. The original event may be
   * compacted.
   */
  record AsEvent(Event event) implements InitialStateItem {}

  /** A live lease whose end will be reported. No event reports the start of a lease. */
  record Running(LeaseId lease) implements InitialStateItem {}
}
