package io.lockstep.kv.command;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;

/**
 * How the holders of a pool's worker ids build Snowflake ids. Holders with different layouts can
 * make the same id, although their numbers differ.
 *
 * @param epochMillis the time 0 of the ids, in milliseconds since 1970
 * @param counterBits the number of bits below the worker id
 */
public record IdLayout(long epochMillis, int counterBits) {
  /** An id has 63 bits, of which the time and the worker id need one each. */
  public static final int COUNTER_BITS_MAX = 61;

  public ByteWriter writeTo(ByteWriter out) {
    return out.i64(epochMillis).varint(counterBits);
  }

  public static IdLayout read(ByteReader in) {
    return new IdLayout(in.i64(), (int) FieldCodec.number(in, COUNTER_BITS_MAX));
  }
}
