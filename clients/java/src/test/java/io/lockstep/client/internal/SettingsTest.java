package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsTest {
  @TempDir Path folder;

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

    assertEquals(List.of("https://a:1"), settings.endpoints());
    assertEquals("mine", settings.token());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a:1",
        "10.0.0.1:1",
        "[1::1]:1",
        "localhost.example:1",
        "127.0.0.1.example:1",
        "0.0.0.0:1"
      })
  void otherHostWithoutASchemeMeansHttpsOnlyWithAToken(String url) throws IOException {
    for (Settings settings : withEachSourceOfAToken(url + ",http://" + url)) {
      assertEquals(List.of("https://" + url, "http://" + url), settings.endpoints());
    }
    for (Settings settings : withEachSourceOfAToken("localhost:1")) {
      assertEquals(List.of("https://" + url), settings.withEndpoint(url).endpoints());
    }
    Settings anonymous = Settings.builder().build(Map.of("LOCKSTEP_ENDPOINTS", url));
    assertEquals(List.of("http://" + url), anonymous.endpoints());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"LocalHost:1", "127.0.0.1:1", "127.8.9.255:1", "[::1]:1", "[0:0:0:0:0:0:0:1]:1"})
  void loopbackWithoutASchemeMeansHttpAlsoWithAToken(String url) throws IOException {
    for (Settings settings : withEachSourceOfAToken(url)) {
      assertEquals(List.of("http://" + url), settings.endpoints());
    }
  }

  private List<Settings> withEachSourceOfAToken(String urls) throws IOException {
    Path file = Files.writeString(folder.resolve("token"), "secret");
    Supplier<Settings.Builder> builder = () -> Settings.builder().endpoints(List.of(urls));
    return List.of(
        builder.get().token("secret").build(Map.of()),
        builder.get().tokenFile(file).build(Map.of()),
        builder.get().tokenSupplier(() -> "secret").build(Map.of()),
        builder.get().build(Map.of("LOCKSTEP_AUTH_TOKEN", "secret")),
        builder.get().build(Map.of("LOCKSTEP_AUTH_TOKEN_FILE", file.toString())));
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
