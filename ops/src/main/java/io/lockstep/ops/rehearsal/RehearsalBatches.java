package io.lockstep.ops.rehearsal;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Acquires and releases locks in batches, as the Java library does for many threads. */
final class RehearsalBatches {
  static final int CALLS = 8;

  private static final String HEADERS = "Accept: application/x-ndjson\r\n";

  /** Matches a line of the response. A call that has failed has no lease. */
  private static final Pattern GRANT =
      Pattern.compile("\"index\":([0-9]+).*\"lease\":\"([^\"]+)\"");

  private RehearsalBatches() {}

  /**
   * Takes and frees {@link #CALLS} locks. Returns the results of the releases, one in each line.
   *
   * @param prefix the start of the names of the locks, and of the sessions of the calls
   * @param request the number of this request in those sessions
   */
  static String lock(RehearsalClient client, String prefix, int request) throws IOException {
    List<String> acquires =
        IntStream.range(0, CALLS).mapToObj(call -> acquire(prefix + call, request)).toList();
    List<String> releases =
        GRANT
            .matcher(send(client, acquires))
            .results()
            .map(grant -> release(prefix + grant.group(1), grant.group(2)))
            .toList();
    return send(client, releases);
  }

  private static String acquire(String name, int request) {
    return """
    {"method":"POST","path":"/v1/locks/%s:acquire","json":{"owner":"rehearsal","ttl":"15000ms"},\
    "headers":{"Request-Timeout":"3333ms","Idempotency-Key":"lockstep-session:%s:%s"}}\
    """
        .formatted(name, name, request);
  }

  private static String release(String name, String lease) {
    return """
    {"method":"POST","path":"/v1/locks/%s:release","json":{"lease":"%s"},\
    "headers":{"Request-Timeout":"3333ms"}}\
    """
        .formatted(name, lease);
  }

  private static String send(RehearsalClient client, List<String> calls) throws IOException {
    return client.send(
        "POST", "/v1/batch", HEADERS, "{\"calls\":[" + String.join(",", calls) + "]}");
  }
}
