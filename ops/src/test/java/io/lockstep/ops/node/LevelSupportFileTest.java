package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The day before the automatic raise of the level counts on through restarts of one version. */
class LevelSupportFileTest {
  private static final Instant UPGRADE = Instant.parse("2027-01-05T12:00:00Z");
  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir private Path data;

  @Test
  void restartsOfThisVersionKeepTheTime() {
    assertEquals(Duration.ZERO, start(5, UPGRADE));
    assertEquals(HOUR, start(6, UPGRADE.plus(HOUR)));
    assertEquals(HOUR.multipliedBy(2), start(7, UPGRADE.plus(HOUR).plus(HOUR)));
  }

  @Test
  void startOfAnotherVersionInBetweenBeginsTheTimeAgain() {
    start(5, UPGRADE);
    assertEquals(Duration.ZERO, start(7, UPGRADE.plus(HOUR)));
  }

  @Test
  void fileOfAnotherLevelBeginsTheTimeAgain() throws IOException {
    Files.writeString(file(), UPGRADE + " level " + (Level.NEWEST - 1) + " start 5\n");
    assertEquals(Duration.ZERO, start(6, UPGRADE.plus(HOUR)));
  }

  @Test
  void clockThatSteppedBackBeginsTheTimeAgain() {
    start(5, UPGRADE);
    assertEquals(Duration.ZERO, start(6, UPGRADE.minus(HOUR)));
  }

  @Test
  void fileThatLacksItsStartOrItsEndBeginsTheTimeAgain() throws IOException {
    start(5, UPGRADE);
    String whole = Files.readString(file());
    for (int cut = 1; cut < whole.length(); cut++) {
      for (String part : new String[] {whole.substring(0, cut), whole.substring(cut)}) {
        Files.writeString(file(), part);
        assertEquals(Duration.ZERO, start(6, UPGRADE.plus(HOUR)), part);
      }
    }
  }

  private Path file() {
    return data.resolve("level-support");
  }

  private Duration start(long number, Instant now) {
    return new LevelSupportFile(data).recordStart(number, now);
  }
}
