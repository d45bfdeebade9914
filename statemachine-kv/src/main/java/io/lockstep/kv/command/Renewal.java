package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;

/** Identifies a lease to renew, or a ticket to poll. */
public sealed interface Renewal {
  /** The lease of this key. Watches do not show the renewal. */
  record OfKey(Bytes key) implements Renewal {}

  /** This lease. */
  record OfLease(LeaseId lease) implements Renewal {}

  /** This ZooKeeper session, if {@code connection} is the number of its latest connection. */
  record OfSession(long session, long connection) implements Renewal {}

  /** This ticket for {@code lock}. The poll extends the wait of the ticket, and renews no lease. */
  record OfTicket(LockName lock, TicketId ticket) implements Renewal {}

  /** The lease of this grant of {@code lock}. If there is no such grant, nothing is renewed. */
  record OfGrant(LockName lock, GrantReference grant) implements Renewal {
    /** Identifies the grant by its token. */
    public OfGrant(LockName lock, long token) {
      this(lock, new GrantReference.ByToken(token));
    }

    /** Identifies the grant by its token, for a plain lock with the name {@code lock}. */
    public OfGrant(Bytes lock, long token) {
      this(LockName.lock(lock), token);
    }
  }
}
