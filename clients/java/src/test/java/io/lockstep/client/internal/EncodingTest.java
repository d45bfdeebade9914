package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EncodingTest {
  @Test
  void namesCannotChangeThePathOrAHeader() {
    assertEquals("jobs/a.b%3Arelease%3Fx%3D%25", Request.escape("jobs/a.b:release?x=%"));
    assertEquals("a%2F..%2Fb", Request.escape("a/../b"));
    assertEquals("%2E%2E", Request.escape(".."));
    assertEquals("%C3%A4%3B%2C%2B%20%0D%0A", Request.escape("ä;,+ \r\n"));
  }

  @Test
  void unpairedSurrogateIsRefusedInsteadOfReplaced() {
    assertThrows(IllegalArgumentException.class, () -> Request.escape("a\uD800"));
    assertThrows(IllegalArgumentException.class, () -> Json.of("a\uD800").toBytes());
  }

  @Test
  void jsonKeepsOrderNumbersAndEscapes() {
    String text = "{\"b\":[9007199254740993,1.50,true,null],\"a\":{\"\\n\":\"ä\\\"\"}}";

    assertEquals(text, Json.parse("\uFEFF" + text).toString());
    assertEquals(text, Json.parse(Json.parse(text).toPrettyString()).toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{", "[1,", "{} {}", "{\"a\":1,\"a\":2}"})
  void invalidJsonIsRefusedWithItsPlace(String text) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> Json.parse(text)).getMessage();

    assertTrue(message.contains("at line 1"), message);
  }

  @Test
  void periodIsNamedAfterItsStartInUtc() {
    Instant time = Instant.parse("2026-11-21T23:59:59.999Z");

    assertEquals("2026-11-21T00:00:00Z", OnceRequest.periodAt(time, Duration.ofHours(24)));
    assertEquals("2026-11-21T23:45:00Z", OnceRequest.periodAt(time, Duration.ofMinutes(15)));
  }
}
