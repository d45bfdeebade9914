package io.lockstep.system.clients.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the options, settings and messages of {@code lockstep-run} with {@code lockstep}'s. */
@ExtendWith(LockstepExtension.class)
class SameCommandLineIT {
  @TempDir private Path folder;
  private String endpoint;

  @BeforeEach
  void connect(LockstepNode node) {
    endpoint = node.endpoint();
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "elect", "semaphore", "once"})
  void helpListsTheSameOptions(String command) {
    List<String> expected = options(CliRun.of(endpoint, command, "--help"));
    assertTrue(expected.contains("--endpoints"), expected.toString());
    assertEquals(expected, options(Runner.STATIC.run(endpoint, command, "--help")));
  }

  private static List<String> options(CliRun help) {
    return Pattern.compile("(?m)^ {2,6}(?:-\\w, )?(--[a-z-]+)")
        .matcher(help.ok())
        .results()
        .map(match -> match.group(1))
        .sorted()
        .toList();
  }

  /** Each of these fails before it needs a launcher, so {@code lockstep} runs in this process. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "lock",
        "lock a",
        "lock a true",
        "lock -- a true",
        "lock a b -- true",
        "lock a --tll=5s -- true",
        "lock a --TTL=5s -- true",
        "lock a --period=p -- true",
        "lock a -x -- true",
        "lock a --ttl",
        "lock a --ttl -- true",
        "lock a --owner --shared -- true",
        "lock a --ttl=5 -- true",
        "lock a --ttl=1s1m -- true",
        "lock a --ttl=1.9999s -- true",
        "lock a --ttl=1D90M -- true",
        "lock a --wait=99999d -- true",
        "lock a --ttl=5s --ttl=6s -- true",
        "lock a --shared --shared -- true",
        "lock a --shared=maybe -- true",
        "lock a -E256 -- true",
        "lock a -E x -- true",
        "lock a -o yaml -- true",
        "lock a --zone=UTC -- true",
        "lock a --cron=@daily -- true",
        "lock a --cron=@daily --zone=UTC --every=1h -- true",
        "once a --cron=@daily --zone=UTC --period=p -- true",
        "once a --cron=@daily --zone=UTC --grace=8d -- true",
        "once a -- true",
        "semaphore a -- true",
        "elect a --check-timeout=1s -- true",
        "elect a --check=true --check-failures=0 -- true",
        "lock a -- ./missing\033",
        "lock a -- /etc/passwd"
      })
  void wrongArgumentsGiveTheSameMessage(String arguments) {
    CliRun expected = CliRun.of(System.getenv(), "", arguments.split(" "));
    assertTrue(expected.status() > 0);
    assertSame(expected, Runner.STATIC.run(endpoint, arguments.split(" ")));
  }

  /** The libraries or the cluster word these refusals. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "semaphore same/s --limit=0",
        "semaphore same/s --limit=1 --permits=2",
        "lock same/a --every=1ms",
        "lock same/a --max-hold=0",
        "lock same/a --timeout=1ms",
        "lock same/a --endpoints=ftp://a",
        "lock same/a --endpoints=",
        "lock same/a --certs=missing --endpoints=https://127.0.0.1:1",
        "lock same/a --auth-token-file=missing",
        "lock same/a --socket=missing",
        "once same/a --period=",
        "once same/a --cron=@daily --zone=Nowhere",
        "once same/a --cron=@sometimes --zone=UTC",
        "once same/a --cron=@daily --zone=UTC --due=2099-01-01T00:00"
      })
  void wrongValuesGiveTheSameStatus(String arguments) {
    String[] words = (arguments + " -- echo ran").split(" ");
    CliRun expected = Runner.SHELL.run(endpoint, words);
    assertEquals("", expected.out());
    assertEquals(1, Runner.STATIC.run(endpoint, words).failed(expected.status()).lines().count());
  }

  static Stream<Arguments> settings() {
    return Stream.concat(
        Stream.of(
                "endpoints=URL",
                "\ufeff# a comment\r\n  LOCKSTEP_ENDPOINTS = \"URL\" # mine\r\ntimeout: 1 M\r\n",
                "! a comment\r--endpoints URL,\\\n   URL\ntimeout=\\u0031m\nTimeout=1m\ncerts=",
                "endpoints=URL\nauth-token-file=a\\b #1",
                "endpoints=URL\nauth-token-file='a\\\\b #1'",
                "endpoints=‘URL’",
                "endpoints=“ann:s3cret@URL” # mine",
                "endpoints=URL\u00a0# mine",
                "\u200bendpoints=URL",
                "endpoints=URL\nendpoint=URL",
                "endpoints=URL\nsecret=lockstep",
                "endpoints=URL\n\nendpoints=other",
                "endpoints=URL\ncerts=C:\\users",
                "endpoints=URL\ntimeout=30",
                "endpoints=URL\0")
            .map(text -> Arguments.of(text, UTF_8)),
        Stream.of(
            Arguments.of("endpoints=URL\r\n", UTF_16),
            Arguments.of("endpoints=URL\ncerts=ä", ISO_8859_1)));
  }

  @ParameterizedTest
  @MethodSource("settings")
  void fileOfSettingsHasTheSameEffect(String text, Charset charset) throws IOException {
    Path file = Files.createDirectory(folder.resolve("lockstep")).resolve("client.properties");
    Files.writeString(file.resolveSibling("a\\b #1"), "token");
    Files.writeString(file, text.replace("URL", endpoint), charset);
    var variables = Map.of("XDG_CONFIG_HOME", folder.toString(), "LOCKSTEP_ENDPOINTS", "");
    String[] words = "lock same/file -- echo ran".split(" ");
    assertSame(
        CliRun.ofProgram(Runner.SHELL.path(), variables, words),
        CliRun.ofProgram(Runner.STATIC.path(), variables, words));
  }

  @Test
  void periodThatOneProgramHasCompletedIsDoneForTheOther() {
    String[] words = "once same/period --every=36499.5d -- echo ran".split(" ");
    assertEquals("ran\n", Runner.STATIC.run(endpoint, words).ok());
    assertEquals("", Runner.SHELL.run(endpoint, words).ok());
  }

  @Test
  void signalEndsTheWaitForATokenPipe() throws Exception {
    String script = "exec lockstep lock same/pipe --auth-token-file pipe -- true";
    try (Job job = Runner.STATIC.shell(folder, endpoint, script)) {
      Job.until("the holder", () -> job.process(Job.Role.HOLDER).isPresent());
      job.signal("TERM");
      job.assertStatus(143);
    }
  }

  @ParameterizedTest
  @EnumSource
  void signalOfACrashIsNoWrongArgument(Runner runner) throws Exception {
    try (Job job =
        runner.job(folder, endpoint, "echo started; cat <&8", "lock", "same/" + runner)) {
      job.awaitOutput("started").signal("SYS");
      job.assertStatus(159);
    }
  }

  private static void assertSame(CliRun expected, CliRun found) {
    String err = found.err().replace("lockstep-run ", "lockstep ");
    assertEquals(expected, new CliRun(found.status(), found.out(), err));
  }
}
