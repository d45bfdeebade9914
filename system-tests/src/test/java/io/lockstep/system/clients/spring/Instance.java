package io.lockstep.system.clients.spring;

import static io.lockstep.system.clients.spring.Nodes.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.regex.Pattern;

/** A process of a Spring Boot application. */
final class Instance implements AutoCloseable {
  /** The lockAtLeastFor of the job, which every instance tries to start each second. */
  static final Duration INTERVAL = Duration.ofSeconds(3);

  private static final Duration AT_MOST = Duration.ofSeconds(4);
  private static final Path JAR =
      Nodes.HOME.resolve("examples/spring-boot/target/lockstep-spring-boot-example.jar");

  /** The cluster granted the run's lock between these two times, however slow the machine is. */
  record Run(long token, Instant requested, Instant started) {}

  private final Path log;
  private final Process process;

  /** Starts the example from its jar. */
  Instance(Path log, String endpoints) throws IOException {
    this(log, endpoints, exampleArguments());
  }

  Instance(Path log, String endpoints, List<String> arguments) throws IOException {
    this.log = log;
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC");
    builder.command().addAll(arguments);
    builder.environment().keySet().removeIf(name -> name.startsWith("LOCKSTEP_"));
    builder.environment().put("LOCKSTEP_ENDPOINTS", endpoints);
    process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  private static List<String> exampleArguments() {
    assertTrue(Files.exists(JAR), "run `mvn package -pl examples/spring-boot -am` first");
    return List.of(
        "-jar",
        JAR.toString(),
        "--lockstep.lock-ttl=4s",
        "--report.cron=* * * * * *",
        "--report.lock-at-least-for=" + INTERVAL,
        "--report.lock-at-most-for=" + AT_MOST,
        "--logging.level.net.javacrumbs.shedlock.core=debug");
  }

  int count(String text) throws IOException {
    return log().split(Pattern.quote(text), -1).length - 1;
  }

  String log() throws IOException {
    String text = Files.readString(log);
    assertTrue(process.isAlive(), text);
    return text;
  }

  /** Returns the numbers at the place of {@code #} in the matching lines of the log. */
  List<Long> tokens(String message) throws IOException {
    return Pattern.compile(message.replace("#", "(\\d+)"))
        .matcher(log())
        .results()
        .map(match -> Long.valueOf(match.group(1)))
        .toList();
  }

  boolean leads() throws IOException {
    String text = log();
    return text.lastIndexOf(" granted") > text.lastIndexOf("Leadership revoked");
  }

  /** ShedLock logs the end of each lock, which it computed before it sent the request. */
  List<Run> runs() throws IOException {
    return Pattern.compile("(?ms)held at most until (\\S+)$.*?^(\\S+) [^\\n]*Report (\\d+) started")
        .matcher(log())
        .results()
        .map(match ->
            new Run(
                Long.parseLong(match.group(3)),
                Instant.parse(match.group(1)).minus(AT_MOST),
                OffsetDateTime.parse(match.group(2)).toInstant()))
        .toList();
  }

  /** Pauses the process and returns true if it is in a run that has not begun its write. */
  boolean pauseIfComputing() throws Exception {
    if (!isComputing()) {
      return false;
    }
    pause();
    if (isComputing()) {
      return true;
    }
    resume();
    return false;
  }

  void pause() throws Exception {
    signal("STOP");
    Path status = Path.of("/proc", String.valueOf(process.pid()), "status");
    until("the pause", () -> Files.readString(status).contains("T (stopped)"));
  }

  /** Sends SIGTERM, and returns the log after the exit. */
  String terminate() throws Exception {
    signal("TERM");
    process.waitFor();
    return Files.readString(log);
  }

  void resume() throws Exception {
    signal("CONT");
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  private boolean isComputing() throws IOException {
    String text = log();
    return text.split("Report \\d+ started", -1).length
        > text.split("Report \\d+ computed", -1).length;
  }

  private void signal(String name) throws Exception {
    assertEquals(
        0, new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor());
  }
}
