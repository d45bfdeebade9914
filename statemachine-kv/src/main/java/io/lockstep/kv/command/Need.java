package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;

/** A permission that a request needs. */
public sealed interface Need {
  /** Access to the object with this name. */
  record OnName(ObjectKind on, Verb verb, Bytes name) implements Need {}

  /** Access to all names in a range, including names that are not in use. */
  record OnRange(ObjectKind on, Verb verb, KeyRange names) implements Need {}

  /**
   * The right to use a lease. It depends on the owner of the lease, and on the client's write
   * permission for everything that the lease holds.
   *
   * @param verb {@link Verb#WRITE} to renew or end the lease, or to attach something to it
   */
  record OnLease(LeaseId lease, Verb verb) implements Need {}

  /** Only nodes may do this. */
  record OnlyNodes() implements Need {}

  /** Access to all objects of {@code kind}, for kinds whose permissions are not limited by name. */
  static Need on(ObjectKind kind, Verb verb) {
    return new OnRange(kind, verb, Permission.ALL_NAMES);
  }

  /** Access to a key. */
  static Need onKey(Verb verb, Bytes key) {
    return new OnName(ObjectKind.KEY, verb, key);
  }

  /** Access to a lock, an election or a semaphore. */
  static Need onLock(Verb verb, LockName name) {
    return new OnName(ObjectKind.of(name.kind()), verb, name.text());
  }
}
