package io.lockstep.system.harness.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
@InGroup(Group.SERVER)
class NetworkTest {
  private static final String RECEIVER =
      """
      use IO::Socket::INET; $| = 1;
      my $s = IO::Socket::INET->new(Proto => "udp", LocalPort => 7000) or die $!;
      print "ready\\n"; while ($s->recv(my $d, 100)) { print "$d\\n"; }
      """;
  private static final String TCP_SERVER =
      """
      use IO::Socket::INET; $| = 1;
      my $s = IO::Socket::INET->new(Listen => 9, LocalPort => 7000) or die $!;
      print "ready\\n"; while (my $c = $s->accept()) { }
      """;

  private static Network network;
  private static NetworkHost n1;
  private static NetworkHost n2;
  private static NetworkHost n3;

  @BeforeAll
  static void create() {
    network = Network.create();
    n1 = network.add("n1");
    n2 = network.add("n2");
    n3 = network.add("n3");
  }

  @AfterAll
  static void close() {
    if (network != null) {
      network.close();
      assertFalse(Commands.run("ip", "netns").contains(n1.namespace()));
    }
  }

  @Test
  void aDirectionThatIsSilencedLosesPacketsUntilItIsHealed() throws Exception {
    try (Program atN1 = new Program(n1, RECEIVER);
        Program atN2 = new Program(n2, RECEIVER)) {
      introduce(n1, atN1, n2, atN2);
      network.silence(n1, n2);
      send(n1, n2, "dropped");
      send(n3, n2, "from n3");
      assertEquals("from n3", atN2.line());
      send(n2, n1, "from n2");
      assertEquals("from n2", atN1.line());
      network.heal(n1, n2);
      send(n1, n2, "healed");
      assertEquals("healed", atN2.line());
    }
  }

  @Test
  void hostsThatAreCutOffHearEachOtherAgainWhenAllIsHealed() throws Exception {
    try (Program atN1 = new Program(n1, RECEIVER);
        Program atN2 = new Program(n2, RECEIVER)) {
      introduce(n1, atN1, n2, atN2);
      network.cut(n1, n2);
      send(n1, n2, "dropped");
      send(n2, n1, "dropped");
      send(n3, n1, "from n3");
      send(n3, n2, "from n3");
      assertEquals("from n3", atN1.line());
      assertEquals("from n3", atN2.line());
      network.healAll();
      send(n2, n1, "healed");
      assertEquals("healed", atN1.line());
    }
  }

  @Test
  void hostThatMovedIsFoundByItsName() throws Exception {
    NetworkHost moving = network.add("moving");
    try (Program program = new Program(moving, RECEIVER)) {
      send(n1, moving, "at home");
      assertEquals("at home", program.line());
      moving.move();
      send(n1, moving, "moved");
      assertEquals("moved", program.line());
    }
  }

  @Test
  void distantHostAnswersLater() throws Exception {
    NetworkHost distant = network.add("distant");
    try (Program program = new Program(distant, TCP_SERVER)) {
      assertTrue(fastestConnectMillis(distant) < 100);
      network.delay(List.of(distant), 50, 0);
      // wirefilter counts whole milliseconds, so each way may take up to 1 ms less.
      long delayed = fastestConnectMillis(distant);
      assertTrue(delayed >= 98, () -> delayed + " ms");
      network.healAll();
      assertTrue(fastestConnectMillis(distant) < 100);
      assertTrue(program.process.isAlive());
    }
  }

  @Test
  void unpluggedHostIsUnreachableUntilItIsPluggedInAgain() throws Exception {
    NetworkHost host = network.add("unplugged");
    try (Program program = new Program(host, RECEIVER);
        Program atN1 = new Program(n1, RECEIVER)) {
      introduce(n1, atN1, host, program);
      network.unplug(host);
      send(n1, host, "dropped");
      network.plug(host);
      send(n1, host, "plugged in");
      assertEquals("plugged in", program.line());
    }
  }

  @Test
  void aNetworkThatAKilledRunLeftIsRemovedByTheNext() throws Exception {
    Process killed = new ProcessBuilder("true").start();
    assertEquals(0, killed.waitFor());
    String left = "lshosts" + killed.pid() + "-1-n1";
    Commands.run("ip", "netns", "add", left);
    Network.create().close();
    assertFalse(Commands.run("ip", "netns").contains(left));
  }

  /** Fills the ARP caches of both hosts. Until then, packets are queued instead of lost. */
  private static void introduce(NetworkHost one, Program atOne, NetworkHost other, Program atOther)
      throws IOException {
    send(one, other, "hello");
    assertEquals("hello", atOther.line());
    send(other, one, "hello");
    assertEquals("hello", atOne.line());
  }

  private static void send(NetworkHost from, NetworkHost to, String text) {
    from.run("printf '%s' '" + text + "' > /dev/udp/" + to.name() + "/7000");
  }

  private static long fastestConnectMillis(NetworkHost host) throws IOException {
    long fastest = Long.MAX_VALUE;
    for (int i = 0; i < 5; i++) {
      long begin = System.nanoTime();
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(host.address(), 7000));
      }
      fastest = Math.min(fastest, (System.nanoTime() - begin) / 1_000_000);
    }
    return fastest;
  }

  /** A Perl program that runs on a host and has reported that it is ready. */
  private static final class Program implements AutoCloseable {
    final Process process;
    private final BufferedReader output;

    Program(NetworkHost host, String script) throws IOException {
      process =
          new ProcessBuilder(host.command(List.of("perl", "-e", script)))
              .redirectErrorStream(true)
              .start();
      output =
          new BufferedReader(
              new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
      assertEquals("ready", line());
    }

    String line() throws IOException {
      return output.readLine();
    }

    @Override
    public void close() {
      process.destroyForcibly();
      process.onExit().join();
    }
  }
}
