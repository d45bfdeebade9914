package io.lockstep.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The order and the number of concurrent starts. */
class StartQueueTest {
  private long now;
  private final List<Long> started = new ArrayList<>();
  private final StartQueue queue = new StartQueue(started::add, () -> now);

  @Test
  void fifthCommandWaitsAndARemovedOneNeverStarts() {
    LongStream.rangeClosed(1, 7).forEach(queue::add);
    queue.remove(5);
    assertEquals(List.of(1L, 2L, 3L, 4L), started);
    queue.remove(2);
    queue.remove(2);
    assertEquals(List.of(1L, 2L, 3L, 4L, 6L), started);
  }

  @Test
  void commandWithoutAReportBecomesOverdue() {
    queue.add(1);
    queue.add(2);
    queue.remove(1);
    now += Duration.ofMinutes(2).toNanos();
    queue.add(3);
    assertEquals(List.of(2L), queue.overdue());
  }
}
