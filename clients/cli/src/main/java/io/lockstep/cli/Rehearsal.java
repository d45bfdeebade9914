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
 * The run from which the launcher makes the class cache. It runs the most common commands against
 * two servers in this process, which give one response for the status and one for all other
 * requests.
 */
public final class Rehearsal {
  private static final List<String> COMMANDS =
      List.of(
          "kv get a", "kv put a b --timeout 10s", "kv list a", "status", "locks", "lock a -- true");

  private static final String BODY =
      """
      {"key":"a","value":"b","revision":1,"create_revision":1,"mod_revision":1,"version":1,
       "time":"2025-01-01T00:00:00.001Z","author":"a","items":[],"count":0,"more":false,
       "name":"a","state":"held","token":1,"lease":"1","ttl_ms":60000,"expires_in_ms":60000,
       "renew_after_ms":20000}
      """;

  private static final String CLUSTER =
      """
      {"node":"a","leader":"a","term":1,"level":1,"level_possible":1,"revision":1,
       "oldest_revision":1,"oldest_time":"2025-01-01T00:00:00.001Z","backups":[],
       "state":{"keys":1,"leases":1,"locks_held":1,"used_bytes":2000},
       "members":[{"id":"a","leader":true,"voter":true,"connected":true,"connections":1,
                   "version":"1"}]}
      """;

  private static final String HEAD =
      """
      HTTP/1.1 200 OK\r
      Content-Type: application/json\r
      Lockstep-Revision: 1\r
      Lockstep-Node: a\r
      Lockstep-Cluster: 0123456789abcdef0123456789abcdef\r
      Lockstep-Epoch: 1\r
      """;

  private Rehearsal() {}

  public static void main(String[] arguments) throws IOException {
    Main.setProperties("lock");
    System.exit(run(Invocation.ofProcess().err()));
  }

  /** Returns the first exit status that is not 0, or else 0. */
  static int run(OutputStream err) throws IOException {
    InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    try (ServerSocket first = new ServerSocket(0, 8, loopback);
        ServerSocket second = new ServerSocket(0, 8, loopback)) {
      Invocation invocation =
          new Invocation(
              Map.of(
                  "LOCKSTEP_ENDPOINTS",
                  listen(first) + "," + listen(second),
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

  /** Returns the URL of the server. */
  private static String listen(ServerSocket server) {
    start(() -> accept(server));
    return "http://127.0.0.1:" + server.getLocalPort();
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
    try (connection) {
      BufferedReader in =
          new BufferedReader(new InputStreamReader(connection.getInputStream(), ISO_8859_1));
      long bodyLength = 0;
      String body = BODY;
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (line.endsWith(" HTTP/1.1")) {
          body = line.startsWith("GET /v1/cluster ") ? CLUSTER : BODY;
        } else if (line.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
          bodyLength = Long.parseLong(line.substring(line.indexOf(':') + 1).strip());
        } else if (line.isEmpty() && in.skip(bodyLength) == bodyLength) {
          String response = HEAD + "Content-Length: " + body.length() + "\r\n\r\n" + body;
          connection.getOutputStream().write(response.getBytes(ISO_8859_1));
          bodyLength = 0;
        }
      }
    } catch (IOException ignored) {
      // The command has ended.
    }
  }
}
