package io.lockstep.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.lockstep.cli.common.Invocation;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The run from which the launcher makes the class cache. It runs the most common commands against a
 * server in this process, which gives the same response to every request.
 */
public final class Rehearsal {
  private static final List<String> COMMANDS =
      List.of("kv get a", "kv put a b", "kv list a", "locks", "lock a -- true");

  private static final String BODY =
      "{\"key\":\"a\",\"value\":\"b\",\"revision\":1,\"create_revision\":1,\"mod_revision\":1,"
          + "\"version\":1,\"items\":[],\"count\":0,\"more\":false,"
          + "\"name\":\"a\",\"state\":\"held\","
          + "\"token\":1,\"lease\":\"1\",\"ttl_ms\":60000,\"expires_in_ms\":60000,"
          + "\"renew_after_ms\":20000}";

  private Rehearsal() {}

  public static void main(String[] arguments) throws IOException {
    Main.skipUnusedPicocliFeatures();
    Main.excludeProcessorWaitFromTimeouts("lock");
    System.exit(run(Invocation.ofProcess().err()));
  }

  /** Returns the first exit status that is not 0, or else 0. */
  static int run(OutputStream err) throws IOException {
    InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    try (ServerSocket server = new ServerSocket(0, 8, loopback)) {
      start(() -> accept(server));
      Invocation invocation =
          new Invocation(
              Map.of(
                  "LOCKSTEP_ENDPOINTS",
                  "http://127.0.0.1:" + server.getLocalPort(),
                  "PATH",
                  System.getenv().getOrDefault("PATH", "")),
              InputStream.nullInputStream(),
              OutputStream.nullOutputStream(),
              err,
              false,
              false);
      int result = 0;
      for (String command : COMMANDS) {
        int status = Main.run(invocation, command.split(" ", -1));
        result = result == 0 ? status : result;
      }
      return result;
    }
  }

  private static void start(Runnable work) {
    Thread thread = new Thread(work, "lockstep-rehearsal");
    thread.setDaemon(true);
    thread.start();
  }

  private static void accept(ServerSocket server) {
    try {
      while (true) {
        Socket connection = server.accept();
        start(() -> serve(connection));
      }
    } catch (IOException ignored) {
      // The rehearsal has ended.
    }
  }

  private static void serve(Socket connection) {
    String response =
        "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nLockstep-Revision: 1\r\n"
            + ("Content-Length: " + BODY.length() + "\r\n\r\n" + BODY);
    try (connection) {
      BufferedReader in =
          new BufferedReader(new InputStreamReader(connection.getInputStream(), ISO_8859_1));
      long bodyLength = 0;
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (line.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
          bodyLength = Long.parseLong(line.substring(line.indexOf(':') + 1).strip());
        } else if (line.isEmpty() && in.skip(bodyLength) == bodyLength) {
          connection.getOutputStream().write(response.getBytes(ISO_8859_1));
          bodyLength = 0;
        }
      }
    } catch (IOException ignored) {
      // The command has ended.
    }
  }
}
