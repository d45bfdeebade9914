package io.lockstep.kv.watch;

import io.lockstep.kv.command.Stamp;

/**
 * A revision as the history keeps it. Only differences of its running totals have a meaning,
 * because a log that was read from a snapshot counts from its oldest revision.
 */
sealed interface StoredRevision permits Revision, PackedRevision {
  long number();

  long clusterTimeMillis();

  Stamp stamp();

  /** The weight of the earlier revisions in its {@link RevisionSeries}. */
  long weightBefore();

  /** The {@linkplain RevisionWeights#nominal nominal weight} of all earlier revisions. */
  long nominalBefore();

  /** The share of a {@link RevisionChunk} that it takes. */
  int changes();

  Revision unpacked();
}
