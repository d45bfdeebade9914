package io.lockstep.kv.command;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The grants that one lease has lost. The lease keeps them until it ends, because the response that
 * reports them may not arrive.
 *
 * @param grants the latest {@link #COUNT_MAX} lost grants, the oldest first
 * @param incomplete whether the lease may have lost other grants too
 */
public record LostGrants(List<LostGrant> grants, boolean incomplete) {
  /** Enough for the locks of one acquire request. */
  public static final int COUNT_MAX = LockName.TOGETHER_MAX;

  /** The lease has lost nothing. */
  public static final LostGrants NONE = new LostGrants(List.of(), false);

  /** The lease may have lost any grant. Every lease has this value below {@link Level#THIRD}. */
  public static final LostGrants UNKNOWN = new LostGrants(List.of(), true);

  public LostGrants {
    grants = List.copyOf(grants);
  }

  /** Appends {@code grant}, and drops the oldest grant if the list is full. */
  public LostGrants with(LostGrant grant) {
    boolean full = grants.size() == COUNT_MAX;
    List<LostGrant> latest = new ArrayList<>(grants.subList(full ? 1 : 0, grants.size()));
    latest.add(grant);
    return new LostGrants(latest, incomplete || full);
  }

  /** How many bytes the list counts against the quota. */
  public long weightBytes() {
    long sum = 0;
    for (int i = 0; i < grants.size(); i++) {
      sum += grants.get(i).weightBytes();
    }
    return sum;
  }

  /** Writes the encoding that results and snapshots use. */
  public void writeTo(ByteWriter out) {
    out.bool(incomplete).varint(grants.size());
    for (LostGrant grant : grants) {
      out.u8(grant.kind().code()).bytes(grant.name()).varint(grant.token());
    }
  }

  /** Reads what {@link #writeTo} wrote. */
  public static LostGrants read(ByteReader in) {
    boolean incomplete = in.bool();
    int count = FieldCodec.count(in, COUNT_MAX);
    if (count == 0) {
      return incomplete ? UNKNOWN : NONE;
    }
    List<LostGrant> grants = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      grants.add(new LostGrant(AccessCodec.readKind(in), Fields.name(in), in.varint()));
    }
    return new LostGrants(grants, incomplete);
  }
}
