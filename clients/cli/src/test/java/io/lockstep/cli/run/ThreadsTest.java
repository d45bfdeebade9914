package io.lockstep.cli.run;

import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ThreadsTest {
  @Test
  void errorThatEndsAThreadIsReported() throws InterruptedException {
    CountDownLatch reported = new CountDownLatch(1);
    Runnable work =
        () -> {
          throw new OutOfMemoryError("expected by the test");
        };

    Threads.start("failing", work, reported::countDown);

    reported.await();
  }
}
