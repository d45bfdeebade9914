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
import org.jspecify.annotations.Nullable;

/** Sends a request to a node's Unix socket, which the client library cannot reach. */
record AdminSocket(Path file, Duration timeout) {
  /** Returns the body of a successful response. */
  Json send(String method, String target, @Nullable Json body) {
    try (Download response = open(method, target, body)) {
      return Json.parse(response.body().readAllBytes());
    } catch (IOException | IllegalArgumentException e) {
      throw noResponse(method, e);
    }
  }

  /** Returns when the headers of a successful response have arrived. */
  Download open(String method, String target, @Nullable Json body) {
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
    SocketChannel channel = connect();
    SocketResponse response = new SocketResponse(channel, timeout);
    CompletableFuture<Boolean> sent = response.closeIfSilent();
    try {
      OutputStream out = Channels.newOutputStream(channel);
      out.write(head.getBytes(UTF_8));
      out.write(content);
      sent.complete(true);
      int status = response.readHead();
      if (status < 300) {
        return new Download(file.toString(), response::header, response);
      }
      Json problem = Json.parse(response.readAllBytes());
      response.close();
      Outcome outcome =
          problem.text("outcome", "").equals("unknown") ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
      throw new LockstepException(
          problem.text("code"), outcome, status, problem.text("detail"), null);
    } catch (IOException | IllegalArgumentException e) {
      response.close();
      throw noResponse(method, e);
    }
  }

  private LockstepException noResponse(String method, Exception cause) {
    String message = "the node at " + file + " gave no complete response in time: see its log";
    Outcome outcome = method.equals("GET") ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
    return new LockstepException("unreachable", outcome, 0, message, cause);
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
}
