package io.lockstep.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.bench.load.OperationLoop.Plan;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OperationLoopTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void openLoopMeasuresAnOperationThatIsStillStalledAtItsEnd() throws Exception {
    Promise<Void> end = Promise.promise();
    Function<String, Future<Void>> stalled =
        client -> {
          end.tryComplete();
          return vertx.timer(20).mapEmpty();
        };
    Plan<String> plan = new Plan<>(List.of("client"), stalled, 1, 0, 3_600);
    Promise<Measurement> done = Promise.promise();
    vertx.runOnContext(
        ignored -> OperationLoop.runUntil(vertx, plan, () -> 0, end.future()).onComplete(done));
    Measurement result = done.future().await(60, TimeUnit.SECONDS);
    assertEquals(0, result.failures());
    assertTrue(result.millis(100) >= 20, "slowest: " + result.millis(100));
    assertTrue(result.seconds() < plan.seconds());
  }
}
