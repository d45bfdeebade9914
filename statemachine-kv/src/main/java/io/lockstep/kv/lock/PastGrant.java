package io.lockstep.kv.lock;

import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.map.Digest;

/**
 * A grant that has ended.
 *
 * @param tokenShared see {@link Grant#tokenShared}
 * @param sinceMillis when it was granted, in cluster time
 * @param endedMillis when it ended, in cluster time
 * @param reason why it was ended by force; else empty
 * @param user the user who owned its lease; empty if none is known
 */
public record PastGrant(
    long token,
    LeaseId lease,
    LockMode mode,
    String owner,
    GrantEnd end,
    boolean tokenShared,
    long sinceMillis,
    long endedMillis,
    String reason,
    String user) {
  static PastGrant of(
      Grant grant, GrantEnd end, String reason, long clusterTimeMillis, String user) {
    return new PastGrant(
        grant.token(),
        grant.lease(),
        grant.request().mode(),
        grant.request().owner(),
        end,
        grant.tokenShared(),
        grant.sinceMillis(),
        clusterTimeMillis,
        reason,
        user);
  }

  public PastGrant withUser(String name) {
    return new PastGrant(
        token, lease, mode, owner, end, tokenShared, sinceMillis, endedMillis, reason, name);
  }

  /** Whether {@code claim} refers to this grant. */
  boolean matches(GrantReference claim) {
    return switch (claim) {
      case GrantReference.ByToken(long claimed) -> claimed == token;
      case GrantReference.ByLease(LeaseId claimed) -> claimed.equals(lease);
    };
  }

  /** Whether the grant ended without a release by its holder. */
  public boolean lost() {
    return end.lost();
  }

  void addTo(Digest digest) {
    digest
        .add(token)
        .addNullable(lease)
        .add(mode.code())
        .add(owner)
        .add(end.code())
        .add(tokenShared)
        .add(sinceMillis)
        .add(endedMillis);
    if (end == GrantEnd.FORCED) {
      digest.add(reason);
    }
    if (!user.isEmpty()) {
      digest.add(user);
    }
  }
}
