package io.lockstep.ops.config;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.auth.BearerToken;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The forms of the file of {@code --join-token-file}, and the causes of its refusals. */
class JoinTokenTest {
  private static final BearerToken BEARER = BearerToken.create();
  private static final String TOKEN = BEARER.text();
  private static final String JWT = "eyJhbGciOiJFUzI1NiJ9.eyJzdWIiOiJuNCJ9.c2ln-_";

  @TempDir private Path directory;

  private Path file(String text, Charset charset) throws Exception {
    return Files.writeString(directory.resolve("token"), text, charset);
  }

  @Test
  void tokenIsReadInEachUsualSpelling() throws Exception {
    for (String form :
        List.of(
            "%s",
            "%s\n",
            "%s\r\n",
            "\uFEFF%s\r\n",
            "\r\n \t%s\u00A0 \n\n",
            "\"%s\"\n",
            "'%s'",
            "Bearer %s\n",
            "authorization: bearer  %s\r\n",
            "{\"user\":\"token\",\"token\":\"%s\",\"revision\":3}\n",
            "\uFEFF{\r\n  \"token\" : \"%s\"\r\n}")) {
      assertEquals(TOKEN, JoinToken.read(file(form.formatted(TOKEN), UTF_8)), form);
      assertEquals(JWT, JoinToken.read(file(form.formatted(JWT), UTF_8)), form);
    }
  }

  @Test
  void wrongContentIsRefusedWithItsCause() throws Exception {
    Map<String, String> causes =
        Map.ofEntries(
            Map.entry("", "is empty"),
            Map.entry("\uFEFF \r\n", "is empty"),
            Map.entry("null\n", "holds no auth token"),
            Map.entry(BEARER.secret(), "holds no auth token"),
            Map.entry("{\"code\":\"forbidden\"}", "holds JSON without the field \"token\""),
            Map.entry("-----BEGIN PRIVATE KEY-----\nAAAA\n", "holds a certificate or a key"),
            Map.entry(TOKEN + "\n" + TOKEN, "has more than one line"),
            Map.entry("TOKEN=" + TOKEN, "holds other text beside the auth token"),
            Map.entry(TOKEN + " # for n4", "holds other text beside the auth token"),
            Map.entry(TOKEN.substring(0, 60), "cut off or changed"),
            Map.entry(TOKEN + "x", "cut off or changed"),
            Map.entry(JWT.substring(0, 30), "cut off or changed"),
            Map.entry(TOKEN + "…", "holds characters that no auth token has"),
            Map.entry(TOKEN.repeat(200), "has more than 12288 bytes"));
    for (Map.Entry<String, String> each : causes.entrySet()) {
      assertRefused(file(each.getKey(), UTF_8), each.getValue());
    }
    for (String text : List.of(TOKEN, "\uFEFF" + TOKEN, "{\"token\":\"" + TOKEN + "\"}")) {
      assertRefused(file(text, UTF_16LE), "save it as plain text in UTF-8");
      assertRefused(file(text, UTF_16BE), "save it as plain text in UTF-8");
    }
  }

  @Test
  void wrongPathIsRefusedWithItsCause() throws Exception {
    assertRefused(directory.resolve("missing"), "there is no such file");
    assertRefused(directory, "is a folder");
    assertRefused(file(TOKEN, UTF_8).resolve("below"), "Not a directory");
  }

  @Test
  void tokenInPlaceOfAPathIsRefusedAndNotRepeated() {
    for (String token : List.of(TOKEN, JWT)) {
      String message =
          assertThrows(IllegalArgumentException.class, () -> JoinToken.file(token)).getMessage();
      assertTrue(
          message.contains("not the auth token itself") && !message.contains(token), message);
    }
    assertEquals(Path.of("lockstep_token").toAbsolutePath(), JoinToken.file("lockstep_token"));
  }

  private static void assertRefused(Path file, String cause) {
    StartupException refused = assertThrows(StartupException.class, () -> JoinToken.read(file));
    String message = refused.getMessage();
    assertEquals(ExitCode.USAGE, refused.exitCode());
    assertTrue(message.contains(file.toString()) && message.contains(cause), message);
    assertFalse(message.contains(BEARER.secret().substring(0, 10)), message);
  }
}
