package io.lockstep.cli.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.cli.check.Outages.Outage;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.linearizability.Operation;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Condition;
import io.lockstep.linearizability.VersionedModel.Response;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatisticsTest {
  private static final Call PUT = new Call.Put("k", "v", new Condition.Absent());

  private final Statistics statistics = new Statistics();

  private void answer(Call call, Response response, long at) {
    statistics.answered(Operation.answered("c", call, response, 0, at));
  }

  private int status(long undecided) {
    return new Report(100, statistics, List.of(), undecided, null, "linearizable").status();
  }

  @Test
  void percentilesAreWithinTwoPercent() {
    assertEquals(0, statistics.reads.percentile(50));
    for (int millis = 1; millis <= 1_000; millis++) {
      statistics.reads.add(millis * 1_000L);
    }
    assertEquals(500_000, (double) statistics.reads.percentile(50), 10_000);
    assertEquals(990_000, (double) statistics.reads.percentile(99), 19_800);
    assertEquals(1_000_000, statistics.reads.percentile(100));
  }

  @Test
  void onlyAnAppliedPutEndsAnOutageOfWrites() {
    answer(PUT, new Response.Written(1), 10);
    answer(PUT, new Response.Refused(1), 30);
    answer(new Call.Get("k"), new Response.Missing(), 40);
    answer(PUT, new Response.Written(3), 70);
    answer(PUT, new Response.Written(2), 69);
    assertEquals(new Outage(10, 60), statistics.writeOutages.longest(100));
    assertEquals(new Outage(70, 130), statistics.writeOutages.longest(200));
  }

  @Test
  void checkPassesOnlyWithAReadAndAPutAndWithoutUndecidedKeys() {
    answer(new Call.Get("k"), new Response.Missing(), 10);
    assertEquals(ExitStatus.UNREACHABLE, status(0));
    answer(PUT, new Response.Written(1), 20);
    assertEquals(ExitStatus.OK, status(0));
    assertEquals(ExitStatus.BUSY, status(1));
  }
}
