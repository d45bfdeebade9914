package io.lockstep.ops.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.kv.command.LockName;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.vertx.core.Vertx;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the test kit that has started this node. The node connects to the kit, so no kit can reach
 * another node. Each line has a verb and percent-encoded arguments, and gets the reply {@code ok
 * TEXT} or {@code error TEXT}. The process ends with the connection.
 */
public final class TestControl {
  /** Has the kit's port on 127.0.0.1. */
  public static final String VARIABLE = "LOCKSTEP_TEST_CONTROL";

  private final Socket kit = new Socket(Proxy.NO_PROXY);
  private final NodeConfig config;

  private TestControl(NodeConfig config) {
    this.config = config;
  }

  /** Connects before the node opens its data. Returns null if no kit has started this node. */
  public static @Nullable TestControl connect(NodeConfig config, @Nullable String port)
      throws StartupException {
    if (port == null || port.isBlank()) {
      return null;
    }
    if (Files.exists(config.data()) || config.cluster().size() != 1 || config.join() != null) {
      throw new StartupException(
          ExitCode.USAGE, VARIABLE + " is only for a new cluster of one node: unset it");
    }
    try {
      TestControl control = new TestControl(config);
      control.kit.connect(
          new InetSocketAddress(
              InetAddress.ofLiteral("127.0.0.1"), Integer.parseInt(port.strip())));
      return control;
    } catch (IOException | IllegalArgumentException e) {
      throw new StartupException(
          ExitCode.USAGE, VARIABLE + " is not the port of a test kit: unset it");
    }
  }

  /** Serves the kit on this thread, until it disconnects. */
  public void serve(Coordinator coordinator, Vertx vertx) {
    TestState state = new TestState(coordinator);
    TestLinks links = new TestLinks(vertx);
    try (var lines = new BufferedReader(new InputStreamReader(kit.getInputStream(), UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        String reply;
        try {
          reply =
              "ok "
                  + execute(
                      Stream.of(line.split(" ", -1))
                          .map(word -> URLDecoder.decode(word, UTF_8))
                          .toList(),
                      state,
                      links);
        } catch (RuntimeException e) {
          reply = "error " + e.getMessage();
        }
        kit.getOutputStream().write((reply.replaceAll("\\R", " ") + "\n").getBytes(UTF_8));
      }
    } catch (IOException ignored) {
      // The tests were killed.
    }
  }

  private String execute(List<String> words, TestState state, TestLinks links) {
    switch (words.getFirst()) {
      case "link" -> {
        var zookeeper = Objects.requireNonNull(config.clients().zookeeper());
        return "http://"
            + links.open(config.client().port())
            + " "
            + links.open(Objects.requireNonNull(zookeeper.address()).port());
      }
      case "cut" -> links.cut();
      case "reconnect" -> links.restore();
      case "clear" -> {
        state.clear();
        links.restore();
      }
      case "rival" -> state.giveToRival(Bytes.utf8(words.get(1)));
      case "revoke-lock" -> state.revoke(LockName.lock(Bytes.utf8(words.get(1))));
      case "revoke-leadership" -> state.revoke(LockName.election(Bytes.utf8(words.get(1))));
      case "revoke-claim" -> state.revokeClaims(Bytes.utf8(words.get(1)));
      case "revoke-shard" ->
          state.revokeShard(Bytes.utf8(words.get(1)), Integer.parseInt(words.get(2)));
      default ->
          throw new IllegalArgumentException("the server is older than the test kit: upgrade it");
    }
    return "";
  }
}
