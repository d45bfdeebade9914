package io.lockstep.system.server.locks;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Records the owner of each job at each revision, as the nodes report it. */
final class AssignmentHistory {
  private final SortedMap<Long, SortedMap<Integer, String>> owners = new TreeMap<>();
  private final SortedMap<Long, Integer> orphans = new TreeMap<>();
  private final TreeSet<Integer> everAssigned = new TreeSet<>();
  private final List<String> violations = new ArrayList<>();

  /**
   * Records the report of a node. Call in the order of the revisions.
   *
   * @param assigned the owner of each job, by job number
   * @param running the workers that run at that revision
   */
  void record(
      String node, long revision, SortedMap<Integer, String> assigned, Collection<String> running) {
    SortedMap<Integer, String> known = owners.computeIfAbsent(revision, none -> new TreeMap<>());
    for (Map.Entry<Integer, String> one : assigned.entrySet()) {
      String other = known.putIfAbsent(one.getKey(), one.getValue());
      if (other != null && !other.equals(one.getValue())) {
        violations.add(
            "at %d job %d is %s's and, as %s says, %s's"
                .formatted(revision, one.getKey(), other, node, one.getValue()));
      }
    }
    for (int job : everAssigned) {
      if (!assigned.containsKey(job)) {
        violations.add("at %d job %d is nobody's at %s".formatted(revision, job, node));
      }
    }
    everAssigned.addAll(assigned.keySet());
    int orphaned =
        (int) assigned.values().stream().filter(owner -> !running.contains(owner)).count();
    orphans.merge(revision, orphaned, Math::max);
  }

  /** The violations: jobs with two owners at one revision, and jobs that lost their owner. */
  List<String> violations() {
    return violations;
  }

  /** The number of jobs whose owner was not running, by revision. */
  SortedMap<Long, Integer> orphans() {
    return orphans;
  }
}
