package io.lockstep.kv.map;

/** A value with a size. An {@link OrderedMap} keeps the sums of the sizes of such values. */
public interface Weighted {
  /** How many bytes the value counts against the quota. Positive and constant. */
  long weightBytes();
}
