package io.lockstep.kv.command;

import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The caller's statements about an acquire request. They never delay or end a grant.
 *
 * @param holding the grants that the caller cannot release before this wait ends
 * @param failOnDeadlock whether the cluster may end the wait to break a deadlock
 * @param maxHoldMillis the time after which the grant is overdue; 0 for no limit
 */
public record Intent(List<HeldGrant> holding, boolean failOnDeadlock, long maxHoldMillis) {
  public static final Intent NONE = new Intent(List.of(), false, 0);
  public static final int HOLDING_MAX = 16;

  /** Names the grants that one lease got in one revision. */
  public record HeldGrant(LeaseId lease, long token) {}

  public Intent {
    holding = List.copyOf(holding);
  }

  public boolean isNone() {
    return holding.isEmpty() && !failOnDeadlock && maxHoldMillis == 0;
  }

  public void write(ByteWriter out) {
    out.varint(holding.size());
    for (HeldGrant grant : holding) {
      FieldCodec.write(out, grant.lease());
      out.varint(grant.token());
    }
    out.bool(failOnDeadlock).varint(maxHoldMillis);
  }

  /** Reads an intent other than {@link #NONE}. */
  public static Intent read(ByteReader in) {
    List<HeldGrant> holding = new ArrayList<>();
    for (int left = FieldCodec.count(in, HOLDING_MAX); left > 0; left--) {
      holding.add(new HeldGrant(FieldCodec.leaseId(in), Fields.number(in)));
    }
    Intent intent = new Intent(holding, in.bool(), FieldCodec.millis(in));
    if (intent.isNone()) {
      throw new Malformed("an intent is empty");
    }
    return intent;
  }

  public Digest addTo(Digest digest) {
    holding.forEach(grant -> digest.addNullable(grant.lease()).add(grant.token()));
    return digest.add(failOnDeadlock).add(maxHoldMillis);
  }
}
