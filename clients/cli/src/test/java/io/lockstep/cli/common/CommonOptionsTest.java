package io.lockstep.cli.common;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.internal.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class CommonOptionsTest {
  @TempDir Path home;

  private final Map<String, String> environment = new HashMap<>();

  private Settings settings(String... arguments) {
    environment.put("HOME", home.toString());
    OutputStream none = OutputStream.nullOutputStream();
    // The public interface does not show the credentials.
    return (Settings)
        CommandLine.populateCommand(new CommonOptions(), arguments)
            .settings(
                new Invocation(
                    environment, InputStream.nullInputStream(), none, none, false, false))
            .settings();
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(
        Files.createDirectories(home.resolve(".config/lockstep")).resolve(name), text);
  }

  @Test
  void optionBeatsVariableAndVariableBeatsFile() throws Exception {
    write(
        "client.properties", "endpoints=file:1\nauth-token-file=token\ntimeout=3s\ncerts=~/alice");
    write("token", "from-file\n");
    Settings fromFile = settings();
    assertEquals(List.of("https://file:1"), fromFile.endpoints());
    assertEquals("from-file", fromFile.token());
    assertEquals(Duration.ofSeconds(3), fromFile.timeout());
    assertEquals(home.resolve("alice"), fromFile.certificates());

    environment.putAll(
        Map.of(
            "LOCKSTEP_ENDPOINTS",
            "http://variable:1",
            "LOCKSTEP_AUTH_TOKEN",
            "from-variable",
            "LOCKSTEP_TIMEOUT",
            "4s",
            "LOCKSTEP_CERTS",
            "/variable"));
    Settings fromVariables = settings();
    assertEquals(List.of("http://variable:1"), fromVariables.endpoints());
    assertEquals("from-variable", fromVariables.token());
    assertEquals(Duration.ofSeconds(4), fromVariables.timeout());
    assertEquals(Path.of("/variable"), fromVariables.certificates());

    Path response = write("response", "{\"id\":\"1\",\"token\":\"from-option\"}");
    Settings fromOptions =
        settings(
            "--endpoints=a:1,b:2",
            "--auth-token-file=" + response,
            "--timeout=PT5S",
            "--certs=/option");
    assertEquals(List.of("https://a:1", "https://b:2"), fromOptions.endpoints());
    assertEquals("from-option", fromOptions.token());
    assertEquals(Duration.ofSeconds(5), fromOptions.timeout());
    assertEquals(Path.of("/option"), fromOptions.certificates());
  }

  @Test
  void tokenFromTheFileMeansHttpsExceptAtLoopback() throws Exception {
    write("client.properties", "endpoints=a:1,localhost:2,http://b:3\nauth-token-file=token");
    write("token", "from-file");

    assertEquals(
        List.of("https://a:1", "http://localhost:2", "http://b:3"), settings().endpoints());
  }

  @Test
  void fileFromWindowsIsReadUnlessItIsInUtf16() throws Exception {
    String text = "# cluster\r\n Endpoints = a:1, b:2 \r\n\r\n";
    Path file = write("client.properties", "\uFEFF" + text);
    assertEquals(List.of("http://a:1", "http://b:2"), settings().endpoints());
    Files.writeString(file, text, UTF_16);
    String message = assertThrows(CommandException.class, this::settings).getMessage();
    assertEquals(file + " is not text in UTF-8: save it as UTF-8", message);
  }

  @ParameterizedTest
  @CsvSource({
    "endpoint=a:1, did you mean 'endpoints'?",
    "pasted-s3cret, line 1: the name is not an option",
    "timeout=5, client.properties: '5' is not a duration"
  })
  void wrongLineIsNamed(String line, String expected) throws Exception {
    write("client.properties", line);
    String message = assertThrows(CommandException.class, this::settings).getMessage();
    assertTrue(message.contains(expected), message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"timeout=\"20s\"", "timeout=20s # slow link", "LOCKSTEP_TIMEOUT='20s'"})
  void fileHasTheSyntaxOfTheFileOfANode(String line) throws Exception {
    write("client.properties", line);
    assertEquals(Duration.ofSeconds(20), settings().timeout());
  }

  @ParameterizedTest
  @ValueSource(strings = {"a\\b", "team #1", "#1", "CORP\\users", "end\\", "'quoted'"})
  void pathWithoutItsEscapesIsRefusedAndTheAdviceHelps(String name) throws Exception {
    write("client.properties", "auth-token-file = " + name + "\ntimeout=3s");
    write(name, "literal");
    String message = assertThrows(CommandException.class, this::settings).getMessage();
    assertTrue(message.matches(".*, line 1: .*: write \\\\\\\\ for a backslash.*"), message);

    write(
        "client.properties", "auth-token-file=\"" + name.replace("\\", "\\\\") + "\"\ntimeout=3s");
    assertEquals("literal", settings().token());
    assertEquals(Duration.ofSeconds(3), settings().timeout());
  }

  @Test
  void syntaxDecidesIfBothFilesExist() throws Exception {
    write("client.properties", "auth-token-file=token # mine");
    write("token # mine", "literal");
    write("token", "parsed");
    assertEquals("parsed", settings().token());
  }

  @Test
  void missingTokenFileIsNamed() throws Exception {
    write("client.properties", "auth-token-file=missing");
    String message = assertThrows(IllegalArgumentException.class, this::settings).getMessage();
    assertTrue(message.contains("missing does not exist"), message);
  }

  @Test
  void tokenFileOfTheVariableRanksBetweenTheTokenAndTheSettings() throws Exception {
    write("client.properties", "auth-token-file=" + write("first", "from-settings"));
    assertFollowed(write("first", "from-settings"));

    environment.put("LOCKSTEP_AUTH_TOKEN_FILE", write("second", "from-variable").toString());
    assertFollowed(write("second", "from-variable"));

    environment.put("LOCKSTEP_AUTH_TOKEN", "itself");
    assertEquals("itself", settings().token());
  }

  private void assertFollowed(Path file) throws Exception {
    Settings settings = settings();
    assertEquals(Files.readString(file), settings.token());
    Files.writeString(file, "renewed");
    assertEquals("renewed", Objects.requireNonNull(settings.tokenSource()).get());
  }

  @Test
  void namedFileMustExist() {
    environment.put("LOCKSTEP_CLIENT_CONFIG", home.resolve("missing").toString());
    assertEquals(2, assertThrows(CommandException.class, this::settings).status());
  }
}
