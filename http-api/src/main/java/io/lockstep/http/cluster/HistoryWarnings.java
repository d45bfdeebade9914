package io.lockstep.http.cluster;

import io.lockstep.kv.KvView;
import java.util.List;

/** Warns if the history is shorter than the limits of the cluster ask for. */
final class HistoryWarnings {
  private HistoryWarnings() {}

  static List<String> of(KvView view) {
    long shortfall = view.historyShortfallMillis();
    long configured = view.limits().historyMillisMax();
    if (shortfall == 0) {
      return List.of();
    }
    return List.of(
        "The history reaches back only "
            + (view.limits().historyMillisExpected() - shortfall) / 1_000
            + " s, but history_age_max is "
            + configured / 1_000
            + " s: older changes did not fit into a quarter of the quota. Raise quota_bytes,"
            + " set quotas for the teams that write the most, or lower history_age_max.");
  }
}
