package io.lockstep.frontend.request;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.RecoveryStatus;
import io.lockstep.service.RequestRefusal;
import java.util.List;
import org.junit.jupiter.api.Test;

class LostMajorityProblemsTest {
  @Test
  void problemsOfALostMajorityNameRecoverAfterTheAdviceToStartTheVoters() {
    for (Problem problem :
        List.of(
            Problems.of(RequestRefusal.NO_LEADER),
            Problems.of(RequestRefusal.NOT_CONFIRMED),
            RecoveryProblem.credentialsUnchecked(),
            RecoveryProblem.of(RecoveryStatus.UNVERIFIED),
            RecoveryProblem.of(RecoveryStatus.ENTRIES_MISSING))) {
      String detail = problem.detail();
      assertTrue(detail.matches(".*start the voters.*lost for good.*lockstep recover.*"), detail);
    }
  }

  @Test
  void nodeThatOnlyReadsItsLogDoesNotNameRecover() {
    assertFalse(RecoveryProblem.of(RecoveryStatus.REPLAYING).detail().contains("lockstep recover"));
  }
}
