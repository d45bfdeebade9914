package io.lockstep.ops.up;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.lockstep.raft.peer.Ports;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code up} with shells as nodes. Each answer of the fake ports takes 10 s on its clock. */
@Timeout(120)
class UpCommandTest {
  private static final String IDLE = "echo \"$@\"; exec tail -f /dev/null";

  @TempDir Path folder;
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final PrintStream output = new PrintStream(bytes, true, UTF_8);
  private final AtomicInteger calls = new AtomicInteger();
  private final List<HttpServer> ports = new ArrayList<>();
  private TrialCluster cluster;

  @AfterEach
  void stop() {
    Optional.ofNullable(cluster).ifPresent(running -> running.stop(0));
    ports.forEach(port -> port.stop(0));
  }

  @ParameterizedTest
  @CsvSource({"--prot 1,--prot", "--base-port 80,80", "--base-port,--base-port", "--data=,--data"})
  void wrongOptionExitsWithTheStatusOfWrongOptions(String options, String named) {
    assertEquals(
        2, new UpCommand(launcher("exit 9"), output, output).run(List.of(options.split(" "))));
    assertTrue(text().lines().toList().getLast().contains(named), text());
  }

  @ParameterizedTest
  @CsvSource({
    "--zookeeper,2183",
    "--zookeeper --base-port 9000,9052",
    "--base-port=08400 --zookeeper,2183"
  })
  void portForZooKeeperFollowsTheBasePort(String options, int port) {
    UpOptions parsed = UpOptions.parse(List.of(options.split(" ")), "data").orElseThrow();

    assertTrue(
        String.join(" ", parsed.nodeArguments(3, folder))
            .endsWith("--zookeeper 127.0.0.1:" + port));
  }

  @Test
  void heapHasTheSpellingsOfTheLauncher() {
    assertEquals("-Xmx1g", NodeLauncher.heapOption("1GiB"));
    assertEquals("-Xmx512m", NodeLauncher.heapOption(" 512 MB"));
    assertThrows(IllegalArgumentException.class, () -> NodeLauncher.heapOption("512"));
  }

  @Test
  void launcherHasTheSameHelpText() throws IOException {
    String script = Files.readString(Path.of("../bin/lockstep"));
    assertTrue(script.contains("'TEXT'\n" + UpOptions.USAGE + "TEXT\n"));
  }

  @Test
  void upWaitsAsLongAsTheNodesMakeProgress() throws Exception {
    Future<Integer> status = up(IDLE, call -> call <= 14 ? "replays entry " + call : null);
    awaitText("Ctrl-C stops");
    cluster.stop(0);

    assertEquals(0, status.get());
    assertTrue(text().contains("Waiting for n1: replays entry 14\n"), text());
    int port = ports.getFirst().getAddress().getPort() + 50;
    assertTrue(
        text()
            .contains(
                "to 127.0.0.1:%s,127.0.0.1:%s,127.0.0.1:%s\n".formatted(port, port + 1, port + 2)),
        text());
  }

  @Test
  void upGivesUpWhenNothingChanges() throws Exception {
    assertEquals(1, up(IDLE, call -> "waits for n4").get());
    assertTrue(
        text().contains("n1 is not ready, and nothing has changed for 120 s: waits for n4"),
        text());
  }

  @Test
  void failedStartShowsTheEndOfTheLog() throws Exception {
    assertEquals(1, up("seq 5; exit 72", call -> "starts " + call).get());
    assertTrue(text().endsWith("lockstep: n1 did not start:\n3\n4\n5\n\nStopping ...\n"), text());
  }

  @Test
  void killedNodeIsReportedAndAStopEndsTheOthers() throws Exception {
    Future<Integer> status = up(IDLE, call -> null);
    awaitText("three nodes, n2 leads");
    ProcessHandle other = process("n1");

    process("n2").destroyForcibly();
    awaitText("n2 has ended (exit status 137). Start it again with:\n  lockstep node --id n2 ");
    cluster.stop(0);

    assertEquals(0, status.get());
    assertFalse(other.isAlive());
    assertEquals(Set.of("n1.log", "n2.log", "n3.log"), Set.of(folder.toFile().list()));
  }

  @Test
  void commandToPasteIsQuoted() {
    assertEquals(
        "lockstep a\\ \\$b\\' c=1\\,d", launcher("").commandLine(List.of("a $b'", "c=1,d")));
  }

  /** The function gives the failed check for the number of a request, or null for a ready node. */
  private Future<Integer> up(String script, IntFunction<String> missing) throws IOException {
    int base = Ports.freeWithPeers(3);
    for (int port = base; port < base + 3; port++) {
      ports.add(
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0));
      ports
          .getLast()
          .createContext(
              "/",
              exchange -> {
                String detail = missing.apply(calls.incrementAndGet());
                String body =
                    detail == null
                        ? "{\"leader\":\"n2\"}"
                        : "{\"ok\":false,\"detail\":\"" + detail + "\"}";
                exchange.sendResponseHeaders(detail == null ? 200 : 503, 0);
                exchange.getResponseBody().write(body.getBytes(UTF_8));
                exchange.close();
              });
      ports.getLast().start();
    }
    cluster =
        new TrialCluster(
            new UpOptions(base, "", true),
            launcher(script),
            output,
            output,
            () -> 10L * calls.get());
    FutureTask<Integer> run = new FutureTask<>(() -> cluster.run(folder));
    Thread.ofPlatform().start(run);
    return run;
  }

  private static NodeLauncher launcher(String script) {
    return new NodeLauncher(List.of("sh", "-c", script, "sh"), "lockstep", false);
  }

  private ProcessHandle process(String node) throws IOException {
    return ProcessHandle.of(Long.parseLong(Files.readString(folder.resolve(node + ".pid")).strip()))
        .orElseThrow();
  }

  private void awaitText(String part) {
    Awaitility.await(part).atMost(Duration.ofMinutes(1)).until(() -> text().contains(part));
  }

  private String text() {
    return bytes.toString(UTF_8);
  }
}
