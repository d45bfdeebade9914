package io.lockstep.cli.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.common.Invocation;
import io.lockstep.cli.common.Output;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The lines of {@code lockstep shard} about its shards. */
class ShardLogTest {
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private long now;

  @Test
  void changesThatComeCloseTogetherShareALine() {
    ShardLog log = log(false);
    log.joined("w", 8);
    log.gained(List.of(0, 1, 2));
    log.tick();
    log.gained(List.of(3, 7));
    log.lost(List.of(1));
    log.lost(List.of(2));
    now += Duration.ofSeconds(1).toNanos();
    log.tick();
    log.lost(List.of(7));
    log.flush();

    assertEquals(
        List.of(
            "lockstep: joined 'g', which has 8 shards, as 'w'",
            "lockstep: gained shards 0-3,7 of 'g', and owns 5",
            "lockstep: no longer owns shards 1-2 of 'g', and keeps 3",
            "lockstep: no longer owns shard 7 of 'g', and keeps 2"),
        lines());
  }

  @Test
  void quietLogHasOnlyTheWarnings() {
    ShardLog log = log(true);
    log.joined("w", 8);
    log.gained(List.of(0, 1));
    log.overdue(0);
    log.overdue(1);
    log.removed();
    log.lost(List.of(0, 1));
    log.flush();

    assertEquals(2, lines().size(), err::toString);
    assertTrue(
        lines().get(0).matches(".*shards 0-1 .* overdue.* 15s .*remove g w'"), err::toString);
    assertTrue(lines().get(1).contains("an operator has removed"), err::toString);
  }

  private ShardLog log(boolean quiet) {
    InputStream in = InputStream.nullInputStream();
    Invocation run =
        new Invocation(Map.of(), in, OutputStream.nullOutputStream(), err, false, false);
    return new ShardLog(new Output(run, false), "g", quiet, Duration.ofSeconds(15), () -> now);
  }

  private List<String> lines() {
    return err.toString(UTF_8).lines().toList();
  }
}
