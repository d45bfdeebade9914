package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

  @ParameterizedTest
  @ValueSource(strings = {"\uD800", "?\uDC00", "\uDC00\uD800", "\uD83D\uDE00\uD83D", "ä\uD800?"})
  void textWithAnUnpairedSurrogateHasNoBytes(String text) {
    assertThrows(IllegalArgumentException.class, () -> Bytes.of(text));
  }

  @ParameterizedTest
  @CsvSource({"'', ''", "a?, 613f", "ä, c3a4", "\uFFFD, efbfbd", "\uD83D\uDE00, f09f9880"})
  void textBecomesUtf8(String text, String hex) {
    assertEquals(hex, HexFormat.of().formatHex(Bytes.of(text).toArray()));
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
