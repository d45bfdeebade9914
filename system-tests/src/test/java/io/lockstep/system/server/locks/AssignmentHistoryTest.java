package io.lockstep.system.server.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Checks that {@link AssignmentHistory} detects violations. */
class AssignmentHistoryTest {
  private static final List<String> BOTH = List.of("a", "b");
  private final AssignmentHistory assignments = new AssignmentHistory();

  private static SortedMap<Integer, String> of(int job, String owner) {
    return new TreeMap<>(java.util.Map.of(job, owner));
  }

  @Test
  void jobsMoveFromRevisionToRevision() {
    assignments.record("n1", 5, of(7, "a"), BOTH);
    assignments.record("n1", 6, of(7, "b"), BOTH);
    assignments.record("n2", 5, of(7, "a"), BOTH);
    assignments.record("n2", 6, of(7, "b"), BOTH);
    assertEquals(List.of(), assignments.violations());
  }

  @Test
  void twoOwnersAtOneRevisionAreFound() {
    assignments.record("n1", 5, of(7, "a"), BOTH);
    assignments.record("n2", 5, of(7, "b"), BOTH);
    assertEquals(List.of("at 5 job 7 is a's and, as n2 says, b's"), assignments.violations());
  }

  @Test
  void jobThatLosesItsOwnerIsFound() {
    assignments.record("n1", 5, of(7, "a"), BOTH);
    assignments.record("n1", 6, of(8, "a"), BOTH);
    assertEquals(List.of("at 6 job 7 is nobody's at n1"), assignments.violations());
  }

  @Test
  void jobsOfWorkersThatAreGoneAreCounted() {
    assignments.record("n1", 5, of(7, "a"), BOTH);
    assignments.record("n1", 6, of(7, "a"), List.of("b"));
    assignments.record("n1", 7, of(7, "b"), List.of("b"));
    assertEquals("{5=0, 6=1, 7=0}", assignments.orphans().toString());
  }
}
