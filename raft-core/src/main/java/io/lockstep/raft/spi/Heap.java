package io.lockstep.raft.spi;

import java.util.function.BooleanSupplier;

/**
 * The memory of a node. It never affects the result of an entry.
 *
 * @param isNearlyFull tells whether a node that keeps an earlier state must stop its growth;
 *     callable from any thread
 */
public record Heap(long bytesMax, BooleanSupplier isNearlyFull) {
  public static final Heap UNLIMITED = new Heap(Long.MAX_VALUE, () -> false);
}
