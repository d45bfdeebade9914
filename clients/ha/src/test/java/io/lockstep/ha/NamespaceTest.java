package io.lockstep.ha;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.client.Lockstep;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@InGroup(Group.HA)
class NamespaceTest {
  private static String prefix(String clusterId, Duration ttl) {
    try (Namespace namespace =
        new Namespace(Lockstep.builder().environment(Map.of()), "flink", clusterId, ttl)) {
      return namespace.key("");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "/default, default",
    "a/, a",
    "a/jobs, a%2Fjobs",
    "a%2Fb, a%252Fb",
    "a b+*, a%20b%2B%2A",
    "ü, %C3%BC"
  })
  void clusterIdBecomesOnePartOfTheKey(String id, String part) {
    assertEquals("flink/" + part + "/", prefix(id, null));
  }

  @Test
  void emptyOrLongClusterIdIsRefused() {
    for (String id : List.of("", " ", "//", "x".repeat(1_000))) {
      assertThrows(IllegalArgumentException.class, () -> prefix(id, null));
    }
  }

  @Test
  void ttlBelowASecondIsRefused() {
    assertThrows(IllegalArgumentException.class, () -> prefix("a", Duration.ofMillis(15)));
  }
}
