package io.lockstep.http.findings;

import io.lockstep.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Describes the problems in the distribution of the voters over zones. */
final class ZoneFindings {
  private ZoneFindings() {}

  /**
   * Returns the findings. A cluster without any zone and without a preference has none.
   *
   * @param zones the zones of the members that have reported; empty for a member without a zone
   * @param preferred the zone for the leader; empty for none
   */
  static List<Finding> of(List<NodeId> voters, Map<NodeId, String> zones, String preferred) {
    SortedMap<String, List<String>> byZone = new TreeMap<>();
    for (NodeId voter : voters) {
      String zone = zones.get(voter);
      if (zone != null) {
        byZone.computeIfAbsent(zone, _ -> new ArrayList<>()).add(voter.text());
      }
    }
    List<Finding> findings = new ArrayList<>();
    List<String> withoutZone = byZone.remove("");
    byZone.forEach((zone, members) -> {
      if (voters.size() > 1 && voters.size() - members.size() <= voters.size() / 2) {
        findings.add(
            new Finding(
                FindingCode.ZONE_HAS_MAJORITY,
                Finding.Subject.named("zone", zone),
                "The zone "
                    + zone
                    + " has "
                    + members.size()
                    + " of "
                    + voters.size()
                    + " voters: "
                    + String.join(", ", members)
                    + ". The cluster loses its majority if that zone fails. Spread the voters"
                    + " over at least three zones."));
      }
    });
    if (withoutZone != null && !byZone.isEmpty()) {
      findings.add(
          Finding.ofCluster(
              FindingCode.VOTER_WITHOUT_ZONE,
              "Some voters have no zone: "
                  + String.join(", ", withoutZone)
                  + ". Start them with --zone."));
    }
    if (!preferred.isEmpty() && !byZone.containsKey(preferred)) {
      findings.add(
          new Finding(
              FindingCode.LEADER_ZONE_EMPTY,
              Finding.Subject.named("zone", preferred),
              "No voter is known to be in the zone "
                  + preferred
                  + ", which is preferred for the leader. Start one with --zone, or prefer another"
                  + " zone."));
    }
    return findings;
  }
}
