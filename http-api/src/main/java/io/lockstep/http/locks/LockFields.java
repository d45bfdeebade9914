package io.lockstep.http.locks;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.kv.KvView;
import io.lockstep.kv.Listings;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.GrantEnd;
import io.lockstep.kv.lock.LockView;
import io.lockstep.kv.lock.PastGrant;
import io.lockstep.kv.lock.SemaphoreView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the fields of holders and waiters into responses. */
final class LockFields {
  private LockFields() {}

  /** The {@code state} of a lock that has a holder. */
  static String heldState(LockKind kind) {
    return kind == LockKind.ELECTION ? "elected" : "held";
  }

  /** The text of a mode. */
  static String text(LockMode mode) {
    return switch (mode) {
      case EXCLUSIVE -> "exclusive";
      case SHARED -> "shared";
    };
  }

  /**
   * Writes a holder into an open object. For a stale read, also writes {@code safe_for_ms}: the
   * lease cannot expire within that time, no matter how stale this node's state is.
   */
  static JsonWriter write(JsonWriter json, HolderInfo holder, boolean stale) {
    json.field("owner", holder.owner())
        .field("token", holder.token())
        .field("lease", holder.lease().toString())
        .field("since_revision", holder.sinceRevision())
        .field("expires_in_ms", holder.expiresInMillis());
    return stale ? json.field("safe_for_ms", holder.expiresInMillis()) : json;
  }

  /** Writes a holder into an open object, with its user and the time since its grant. */
  static JsonWriter write(
      JsonWriter json, Listings listings, Grant grant, long heldMillis, boolean stale) {
    writeUser(write(json, listings.holder(grant), stale), listings, grant.lease());
    json.field("held_for_ms", heldMillis);
    return grant.ownsLease() ? json.field("own_lease", true) : json;
  }

  /**
   * Writes the other locks of a grant for several locks.
   *
   * @param reader null for a client that may see all
   */
  static void writeOtherLocks(
      JsonWriter json, LockName name, List<LockName> all, @Nullable Authorization reader) {
    if (all.size() == 1) {
      return;
    }
    json.field("lock_count", all.size()).name("acquired_with").beginArray();
    for (LockName other : all) {
      Need need = new Need.OnName(ObjectKind.LOCK, Verb.READ, other.text());
      if (!other.equals(name) && (reader == null || reader.allows(need))) {
        Keys.writeElement(json, other.text());
      }
    }
    json.endArray();
  }

  /** Writes the field {@code user}, if the lease has an owner. */
  static void writeUser(JsonWriter json, Listings listings, LeaseId lease) {
    String user = listings.user(lease);
    if (user != null) {
      json.field("user", user);
    }
  }

  /** Writes a grant that has ended. */
  static void write(JsonWriter json, PastGrant past, KvView view) {
    json.begin()
        .field("token", past.token())
        .field("owner", past.owner())
        .field("lease", past.lease().toString())
        .field("mode", text(past.mode()))
        .field(
            "end",
            switch (past.end()) {
              case RELEASED -> "released";
              case EXPIRED -> "expired";
              case FORCED -> "forced";
              case REVOKED -> "revoked";
            });
    if (past.end() == GrantEnd.FORCED) {
      json.field("reason", past.reason());
    }
    if (!past.user().isEmpty()) {
      json.field("user", past.user());
    }
    json.field("held_for_ms", view.stops().elapsedMillis(past.sinceMillis(), past.endedMillis()))
        .field(
            "ended_ms_ago",
            view.stops().elapsedMillis(past.endedMillis(), view.clusterTimeMillis()))
        .end();
  }

  /** Writes a waiter for a lock. */
  static void write(JsonWriter json, Listings listings, LockView.WaiterView waiter) {
    writeWaiter(json.begin().field("mode", text(waiter.mode())), listings, waiter);
  }

  /** Writes a candidate of an election. */
  static void writeCandidate(JsonWriter json, Listings listings, LockView.WaiterView waiter) {
    writeWaiter(json.begin().field("priority", waiter.priority()), listings, waiter);
  }

  /** Writes a waiter for permits. */
  static void writePermitsWaiter(
      JsonWriter json, Listings listings, SemaphoreView.PermitWaiter waiter) {
    writeWaiter(json.begin().field("permits", waiter.permits()), listings, waiter.details());
  }

  private static void writeWaiter(JsonWriter json, Listings listings, LockView.WaiterView waiter) {
    json.field("owner", waiter.owner())
        .field("ticket", waiter.ticket().toString())
        .field("age_ms", waiter.ageMillis())
        .field("remaining_wait_ms", waiter.remainingWaitMillis());
    LeaseId lease = waiter.lease();
    if (lease != null) {
      json.field("lease", lease.toString());
    }
    // A lease that is created with the grant will have the id of the ticket, and has an owner now.
    TicketId ticket = waiter.ticket();
    writeUser(json, listings, lease == null ? new LeaseId(ticket.index(), ticket.nonce()) : lease);
    int locks = listings.locksOf(ticket).size();
    if (locks > 1) {
      json.field("lock_count", locks);
    }
    if (waiter.disconnected()) {
      json.field("away", true);
    }
    json.end();
  }
}
