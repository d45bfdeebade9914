package io.lockstep.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.io.IOException;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Sends a request to a node's Unix socket, which the client library cannot reach. */
record AdminSocket(Path file, Duration timeout) {
  private static final Pattern HEAD =
      Pattern.compile("HTTP/1\\.1 (\\d{3}) .*?\r\n\r\n", Pattern.DOTALL);

  /** Returns the body of a successful response. */
  Json send(String method, String target, @Nullable Json body) {
    byte[] content = body == null ? new byte[0] : body.toBytes();
    // The node gives up a little earlier, so that its reason still arrives.
    long nodeMillis = Math.max(100, Math.min(60_000, timeout.toMillis() * 9 / 10));
    String head =
        String.join(
            "\r\n",
            method + " " + target + " HTTP/1.1",
            "Host: localhost",
            "Connection: close",
            "Request-Timeout: " + nodeMillis + "ms",
            "Content-Length: " + content.length,
            "\r\n");
    try (SocketChannel channel = connect()) {
      CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS)
          .execute(() -> abort(channel));
      OutputStream out = Channels.newOutputStream(channel);
      out.write(head.getBytes(UTF_8));
      out.write(content);
      return parse(new String(Channels.newInputStream(channel).readAllBytes(), UTF_8));
    } catch (IOException | IllegalArgumentException e) {
      String message = "the node at " + file + " gave no complete response in time: see its log";
      Outcome outcome = method.equals("GET") ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
      throw new LockstepException("unreachable", outcome, 0, message, e);
    }
  }

  private SocketChannel connect() {
    try {
      return SocketChannel.open(UnixDomainSocketAddress.of(file));
    } catch (IOException e) {
      String cause = "cannot connect to " + file + " (" + e.getMessage() + "): ";
      throw "Permission denied".equals(e.getMessage())
          ? new CommandException(
              ExitStatus.NO_PERMISSION, cause + "run the command as root or as the node's user")
          : new CommandException(
              ExitStatus.UNREACHABLE, cause + "give the admin.sock of a node that runs");
    }
  }

  private static void abort(SocketChannel channel) {
    try {
      channel.close();
    } catch (IOException ignored) {
      // The channel counts as closed all the same, which ends the read.
    }
  }

  private static Json parse(String response) throws IOException {
    Matcher head = HEAD.matcher(response);
    if (!head.lookingAt()) {
      throw new IOException("the response is not HTTP");
    }
    int status = Integer.parseInt(head.group(1));
    Json body = Json.parse(response.substring(head.end()));
    if (status < 300) {
      return body;
    }
    Outcome outcome =
        body.text("outcome", "").equals("unknown") ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
    throw new LockstepException(body.text("code"), outcome, status, body.text("detail"), null);
  }
}
