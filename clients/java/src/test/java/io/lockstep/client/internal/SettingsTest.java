package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsTest {
  @Test
  void variablesFillMissingSettingsInAnySpelling() {
    Settings settings =
        Settings.builder()
            .build(
                Map.of(
                    "LOCKSTEP_ENDPOINTS", " HTTP://a:1/ , b:2,[::1]:3,\r\n",
                    "LOCKSTEP_AUTH_TOKEN", "\uFEFFsecret\r\n",
                    "LOCKSTEP_CERTS", "alice"));

    assertEquals(List.of("http://a:1", "https://b:2", "https://[::1]:3"), settings.endpoints());
    assertEquals("secret", settings.token());
    assertFalse(settings.toString().contains("secret"));
  }

  @Test
  void explicitSettingsReplaceVariables() {
    Settings settings =
        Settings.builder()
            .endpoints(List.of("a:1"))
            .token("mine")
            .build(Map.of("LOCKSTEP_ENDPOINTS", "b:2", "LOCKSTEP_AUTH_TOKEN", "other"));

    assertEquals(List.of("http://a:1"), settings.endpoints());
    assertEquals("mine", settings.token());
  }

  @ParameterizedTest
  @ValueSource(strings = {",", "ftp://a", "http://", "a:1/v1", "a:99999", "a b", "u:secret@a:1"})
  void invalidEndpointIsRefusedWithoutShowingAPassword(String url) {
    Settings.Builder builder = Settings.builder().endpoints(List.of(url));

    String message =
        assertThrows(IllegalArgumentException.class, () -> builder.build(Map.of())).getMessage();

    assertTrue(message.contains("endpoint") && !message.contains("secret"), message);
  }

  @Test
  void tokenWithALineBreakIsRefusedWithoutShowingIt() {
    Settings.Builder builder = Settings.builder().token("secret\r\nX: y");

    String message =
        assertThrows(IllegalArgumentException.class, () -> builder.build(Map.of())).getMessage();

    assertFalse(message.contains("secret"), message);
  }
}
