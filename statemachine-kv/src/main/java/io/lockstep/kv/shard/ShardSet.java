package io.lockstep.kv.shard;

import java.util.BitSet;
import java.util.List;

/** A set of shard numbers. Immutable. An operation on two sets reads at most 157 words of each. */
public final class ShardSet {
  public static final ShardSet EMPTY = new ShardSet(new BitSet(0));

  private final BitSet bits;
  private final int size;

  private ShardSet(BitSet bits) {
    this.bits = bits;
    size = bits.cardinality();
  }

  public static ShardSet of(List<Integer> shards) {
    BitSet bits = new BitSet(0);
    shards.forEach(bits::set);
    return new ShardSet(bits);
  }

  /** The shards of a group with this count. */
  static ShardSet all(int count) {
    BitSet bits = new BitSet(count);
    bits.set(0, count);
    return new ShardSet(bits);
  }

  public int size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  public boolean contains(int shard) {
    return bits.get(shard);
  }

  /** The shards that are in both sets. */
  public ShardSet common(ShardSet other) {
    return minus(minus(other));
  }

  public ShardSet plus(ShardSet other) {
    if (isEmpty() || other.isEmpty()) {
      return isEmpty() ? other : this;
    }
    BitSet sum = new BitSet(Math.max(bits.length(), other.bits.length()));
    sum.or(bits);
    sum.or(other.bits);
    return new ShardSet(sum);
  }

  public ShardSet minus(ShardSet other) {
    if (isEmpty() || other.isEmpty()) {
      return this;
    }
    if (other == this) {
      return EMPTY;
    }
    BitSet rest = bits.get(0, bits.length());
    rest.andNot(other.bits);
    return rest.isEmpty() ? EMPTY : new ShardSet(rest);
  }

  /** The shards whose number is less than {@code end}. */
  public ShardSet below(int end) {
    return bits.length() <= end ? this : new ShardSet(bits.get(0, end));
  }

  /** The {@code count} lowest shards; none if {@code count} is negative. */
  public ShardSet first(int count) {
    if (count <= 0 || count >= size) {
      return count <= 0 ? EMPTY : this;
    }
    int end = 0;
    for (int i = 0; i < count; i++) {
      end = bits.nextSetBit(end) + 1;
    }
    return below(end);
  }

  /** The numbers in ascending order. */
  public List<Integer> list() {
    return isEmpty() ? List.of() : bits.stream().boxed().toList();
  }
}
