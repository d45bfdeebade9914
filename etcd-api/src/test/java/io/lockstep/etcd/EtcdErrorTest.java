package io.lockstep.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCause;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.RecoveryProblem;
import org.junit.jupiter.api.Test;

class EtcdErrorTest {
  @Test
  void causeAndNotTheDetailMakesAnOverloadedNodeUnavailable() {
    Problem sameWords = Problem.of(ProblemCode.OVERLOADED, RecoveryProblem.loading().detail());
    Problem sameCause =
        Problem.of(ProblemCode.OVERLOADED, "other words").withCause(ProblemCause.NODE_NOT_READY);

    assertEquals(EtcdError.TOO_MANY_REQUESTS, EtcdError.of(sameWords));
    assertEquals(
        new EtcdError(EtcdError.UNAVAILABLE, "etcdserver: other words"), EtcdError.of(sameCause));
  }

  @Test
  void clientOfAClusterWithoutUsersGetsTheDetail() {
    Problem refusal = Problem.of(ProblemCode.UNAUTHENTICATED, "run this");

    assertEquals("etcdserver: user name is empty", EtcdError.of(refusal, false).message());
    assertEquals(
        new EtcdError(EtcdError.UNAUTHENTICATED, "etcdserver: run this"),
        EtcdError.of(refusal.withCause(ProblemCause.NO_USERS), false));
  }
}
