package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class ParallelStepTest {
  @Test
  void aStepRunsOnItsOwnThread() throws StartupException {
    assertEquals("step", ParallelStep.begin("step", () -> Thread.currentThread().getName()).join());
  }

  @Test
  void aRefusalKeepsItsExitStatusAndMessage() {
    StartupException refusal = new StartupException(ExitCode.DATA_REFUSED, "unreadable");
    ParallelStep<?> step =
        ParallelStep.begin(
            "step",
            () -> {
              throw refusal;
            });
    assertSame(refusal, assertThrows(StartupException.class, step::join));
  }

  @Test
  void anErrorEndsTheWait() {
    Error error = new UnsatisfiedLinkError();
    ParallelStep<?> step =
        ParallelStep.begin(
            "step",
            () -> {
              throw error;
            });
    assertSame(error, assertThrows(CompletionException.class, step::join).getCause());
  }
}
