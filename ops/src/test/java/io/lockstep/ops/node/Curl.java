package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Sends requests with curl, which can use Unix sockets. */
public final class Curl {
  private Curl() {}

  /** Runs curl, which must succeed. Returns the response. */
  public static String run(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("curl", "-s", "-m", "40"));
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).start();
    String answer = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), answer);
    return answer;
  }

  /** Sends a request to the admin socket. Returns the response with its status. */
  public static String administrate(Path data, String method, String path, String body)
      throws IOException, InterruptedException {
    String socket = data.resolve("admin.sock").toString();
    return run(
        "--unix-socket",
        socket,
        "-X",
        method,
        "-d",
        body,
        "-H",
        "Request-Timeout: 30s",
        "-w",
        " %{http_code}",
        "http://node" + path);
  }
}
