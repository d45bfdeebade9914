package io.lockstep.cli.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {
  @ParameterizedTest
  @CsvSource({"0,0", "500ms,500", "1.5s,1500", "' 1H 30 m ',5400000", "7d,604800000"})
  void parsesEverySpelling(String text, long millis) {
    assertEquals(Duration.ofMillis(millis), Durations.parse(text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "5", "-1s", "1s1m", "1s1s", "1w", "s", "36501d"})
  void refusesOtherText(String text) {
    assertThrows(IllegalArgumentException.class, () -> Durations.parse(text));
  }

  @ParameterizedTest
  @CsvSource({"-5,0s", "999,999ms", "59999,59s", "60000,1m", "7530000,2h5m", "90000000,1d1h"})
  void formatsWithTwoUnitsAtMost(long millis, String text) {
    assertEquals(text, Durations.format(Duration.ofMillis(millis)));
  }
}
