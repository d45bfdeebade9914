package io.lockstep.kv.lock;

import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.Bytes;

/**
 * A grant or a claim whose holder has stated its longest hold.
 *
 * @param name the first name, if the grant is for several locks
 * @param sinceMillis when it was granted, in cluster time
 */
public record HoldLimit(
    GuardKind kind, Bytes name, String owner, long token, long sinceMillis, long maxHoldMillis) {
  static HoldLimit of(LockName name, Grant grant, long maxHoldMillis) {
    GuardKind kind =
        switch (name.kind()) {
          case LOCK -> GuardKind.LOCK;
          case ELECTION -> GuardKind.ELECTION;
          case SEMAPHORE -> GuardKind.SEMAPHORE;
        };
    return new HoldLimit(
        kind,
        name.text(),
        grant.request().owner(),
        grant.token(),
        grant.sinceMillis(),
        maxHoldMillis);
  }

  public boolean isOverdue(long clusterTimeMillis) {
    return clusterTimeMillis - sinceMillis > maxHoldMillis;
  }

  Digest addTo(Digest digest) {
    return digest
        .add(kind.name())
        .add(name)
        .add(owner)
        .add(token)
        .add(sinceMillis)
        .add(maxHoldMillis);
  }
}
