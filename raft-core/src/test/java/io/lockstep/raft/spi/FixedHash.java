package io.lockstep.raft.spi;

/** A hash with a known value. */
public record FixedHash(int format, long value) implements StateHash {}
