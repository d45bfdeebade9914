package io.lockstep.kv.primitive;

import io.lockstep.kv.command.Sequence;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.raft.bytes.Bytes;

/**
 * All sequences and fences, by name. None is ever removed: a sequence must not repeat an id, and a
 * fence must not accept an outdated token. Immutable; a change takes O(log n).
 */
public final class SequenceFenceTable {
  /** How many bytes a fence counts against the quota, excluding its name. */
  public static final long FENCE_WEIGHT_BYTES = 160;

  /** No sequences and no fences, in a cluster that was never restored. */
  public static final SequenceFenceTable EMPTY =
      new SequenceFenceTable(
          OrderedMap.natural((name, sequence) -> new Digest(sequence.digest()).add(name).value()),
          OrderedMap.natural((name, token) -> new Digest(token).add(name).value()),
          FirstValues.OF_FIRST_EPOCH,
          SequenceCounts.NONE,
          0);

  private final OrderedMap<Bytes, Sequence> sequences;
  private final OrderedMap<Bytes, Long> fences;
  private final FirstValues firstValues;
  private final SequenceCounts counts;
  private final long weightBytes;

  private SequenceFenceTable(
      OrderedMap<Bytes, Sequence> sequences,
      OrderedMap<Bytes, Long> fences,
      FirstValues firstValues,
      SequenceCounts counts,
      long weightBytes) {
    this.sequences = sequences;
    this.fences = fences;
    this.firstValues = firstValues;
    this.counts = counts;
    this.weightBytes = weightBytes;
  }

  /** Replaces the initial values for sequences and fences that are not in the table. */
  public SequenceFenceTable withFirstValues(FirstValues newValues) {
    return new SequenceFenceTable(sequences, fences, newValues, counts, weightBytes);
  }

  /** The initial values for sequences and fences that are not in the table. */
  public FirstValues firstValues() {
    return firstValues;
  }

  /**
   * The sequence with this name. A sequence that was never used begins with the {@link
   * #firstValues()}.
   */
  public Sequence sequence(Bytes name) {
    Sequence sequence = sequences.get(name);
    return sequence == null ? firstValues.sequence() : sequence;
  }

  /** How much {@link #with(Bytes, Sequence)} adds to {@link #weightBytes}. */
  public long growthBySequence(Bytes name) {
    return sequences.contains(name) ? 0 : Sequence.WEIGHT_BYTES + name.length();
  }

  /** Adds or replaces a sequence. */
  public SequenceFenceTable with(Bytes name, Sequence sequence) {
    Sequence replaced = sequences.get(name);
    SequenceCounts others = replaced == null ? counts : counts.plus(replaced, -1);
    return new SequenceFenceTable(
        sequences.put(name, sequence),
        fences,
        firstValues,
        others.plus(sequence, 1),
        weightBytes + growthBySequence(name));
  }

  /**
   * The greatest token that the fence has accepted, or may have accepted before a restore; 0 for
   * none.
   */
  public long fence(Bytes name) {
    Long token = fences.get(name);
    return token == null ? firstValues.fence() : token;
  }

  /** How much {@link #withFence} adds to {@link #weightBytes}. */
  public long growthByFence(Bytes name) {
    return fences.contains(name) ? 0 : FENCE_WEIGHT_BYTES + name.length();
  }

  /** Stores the greatest token that a fence has accepted. */
  public SequenceFenceTable withFence(Bytes name, long token) {
    return new SequenceFenceTable(
        sequences, fences.put(name, token), firstValues, counts, weightBytes + growthByFence(name));
  }

  /** Whether the sequence has been used or set. */
  public boolean hasSequence(Bytes name) {
    return sequences.contains(name);
  }

  public SequenceCounts counts() {
    return counts;
  }

  /** The number of sequences. */
  public int sequenceCount() {
    return sequences.size();
  }

  /** All sequences, by name. */
  public MapEntries<Bytes, Sequence> sequences() {
    return sequences;
  }

  /** The sequences in name order, starting at {@code name}. */
  public MapEntries<Bytes, Sequence> sequences(Bytes name) {
    return sequences.startingAt(name);
  }

  /** The number of fences. */
  public int fenceCount() {
    return fences.size();
  }

  /** All fences, by name. */
  public MapEntries<Bytes, Long> fences() {
    return fences;
  }

  /** The fences in name order, starting at {@code name}. */
  public MapEntries<Bytes, Long> fences(Bytes name) {
    return fences.startingAt(name);
  }

  public long weightBytes() {
    return weightBytes;
  }

  /**
   * A hash of all sequences, fences and first values. The first values are added only after a
   * restore has changed them, so that earlier releases, which lack them, compute the same hash.
   */
  public long digest() {
    Digest digest = new Digest(sequences.digest()).add(fences.digest());
    if (!firstValues.equals(FirstValues.OF_FIRST_EPOCH)) {
      firstValues.addTo(digest);
    }
    return digest.value();
  }
}
