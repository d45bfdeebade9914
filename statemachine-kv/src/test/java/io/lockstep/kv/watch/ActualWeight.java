package io.lockstep.kv.watch;

import java.util.List;

/** Gives the model the weight of a revision from level 7 on. */
public final class ActualWeight {
  private ActualWeight() {}

  public static long of(List<Event> events) {
    long nominal = RevisionWeights.nominal(events);
    return RevisionWeights.isPacked(events, nominal)
        ? RevisionWeights.ofPacked(PackedRevision.encode(events), nominal)
        : RevisionWeights.ofUnpacked(events, nominal);
  }
}
