package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lease.LeaseView;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** Tells from the state whether a renewal is early, at its normal time, or late. */
final class RenewalTimes {
  /** A renewal may wait for others only if its lease has more time left than this. */
  private static final long TIME_LEFT_MIN_MILLIS = 5_000;

  /** Clients renew after a third of the TTL. Before a tenth, they probably renew in a loop. */
  private static final int EARLY_TTL_DIVISOR = 10;

  private RenewalTimes() {}

  /** Whether a renewal comes neither early nor close to the expiry. */
  static boolean isNormal(KvView view, Renewal renewal) {
    if (renewal instanceof Renewal.OfSession renewed) {
      // A node renews the sessions of its clients, and never in a loop.
      return view.sessionMillisLeft(renewed.session()) > TIME_LEFT_MIN_MILLIS;
    }
    LeaseView lease = leaseOf(view, renewal);
    return lease != null
        && lease.expiresInMillis() > TIME_LEFT_MIN_MILLIS
        && lease.ttlMillis() - lease.expiresInMillis() >= lease.ttlMillis() / EARLY_TTL_DIVISOR;
  }

  /** Whether the renewed lease, session or ticket ends within {@code millis}. */
  static boolean endsWithin(KvView view, Renewal renewal, long millis) {
    return switch (renewal) {
      case Renewal.OfSession renewed -> {
        long left = view.sessionMillisLeft(renewed.session());
        yield left >= 0 && left <= millis;
      }
      case Renewal.OfTicket(LockName _, TicketId ticket) ->
          view.ticket(ticket) instanceof Result.LockQueued queued
              && queued.remainingWaitMillis() <= millis;
      case Renewal.OfLease _, Renewal.OfKey _, Renewal.OfGrant _ -> {
        LeaseView lease = leaseOf(view, renewal);
        yield lease != null && lease.expiresInMillis() <= millis;
      }
    };
  }

  /** Null for the poll of a ticket, which never waits for others because it may bring a grant. */
  private static @Nullable LeaseView leaseOf(KvView view, Renewal renewal) {
    LeaseId id =
        switch (renewal) {
          case Renewal.OfLease(LeaseId lease) -> lease;
          case Renewal.OfKey(Bytes key) -> {
            KeyRecord record = view.isUnloaded() ? null : view.get(key);
            yield record == null ? null : record.meta().lease();
          }
          case Renewal.OfGrant(LockName name, GrantReference grant) ->
              switch (grant) {
                case GrantReference.ByToken(long token) -> view.leaseOfGrant(name, token);
                case GrantReference.ByLease(LeaseId lease) -> lease;
              };
          case Renewal.OfSession _, Renewal.OfTicket _ -> null;
        };
    return id == null ? null : view.lease(id, 0);
  }
}
