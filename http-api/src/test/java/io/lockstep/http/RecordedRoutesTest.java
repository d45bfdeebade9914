package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AuthMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Sends each method to each target of {@code routes.txt}, and compares the answers with that file.
 * To add a target, append it as a line and run this test with {@code -Ddocs.write=true}.
 */
class RecordedRoutesTest {
  private static final Path FILE = Path.of("src/test/resources/routes.txt");
  private static final List<String> METHODS =
      List.of("GET", "HEAD", "POST", "PUT", "DELETE", "PATCH", "OPTIONS");

  private final HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
  private final TestUsers users = new TestUsers(node);
  private final String administrator = users.administrator();
  private final String guest = users.user("guest");

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void eachMethodOnEachTargetGetsTheRecordedAnswers() throws IOException {
    users.mode(AuthMode.ENFORCE);
    List<String> lines = new ArrayList<>();
    for (String line : Files.readAllLines(FILE)) {
      if (!line.startsWith(" ")) {
        lines.add(line);
      }
      if (line.startsWith("/")) {
        lines.addAll(answersAt(line));
      }
    }
    if (Boolean.getBoolean("docs.write")) {
      Files.write(FILE, lines);
    }
    List<String> recorded = Files.readAllLines(FILE);
    for (int i = 0; i < Math.min(recorded.size(), lines.size()); i++) {
      assertEquals(recorded.get(i), lines.get(i), FILE + ":" + (i + 1));
    }
    assertEquals(recorded.size(), lines.size());
  }

  /** Methods with equal answers share a line. */
  private List<String> answersAt(String target) throws IOException {
    Map<String, String> methodsByAnswers = new LinkedHashMap<>();
    for (String method : METHODS) {
      // A lone node has no voter to transfer to, and says so only at the timeout.
      String timeout = target.endsWith("transfer-leadership") ? "100ms" : "20s";
      Response allowed = call(method, target, administrator, "Request-Timeout: " + timeout);
      String answers =
          String.join(
              " | ",
              describe(allowed),
              describe(call(method, target, guest)),
              describe(call(method, target, guest, "Accept: text/csv")),
              describe(call(method, target, guest, "Accept: text/csv", "If-Match: \"1\"")),
              Objects.requireNonNullElse(allowed.header("Allow"), "-"));
      methodsByAnswers.merge(answers, method, (earlier, next) -> earlier + " " + next);
    }
    return methodsByAnswers.entrySet().stream()
        .map(entry -> "  " + entry.getValue() + ": " + entry.getKey())
        .toList();
  }

  private Response call(String method, String target, String... headers) throws IOException {
    try (RawHttpClient.Connection connection = node.client().connect()) {
      connection.send(method, target, new byte[0], headers);
      return connection.answerOrStreamHead(method.equals("HEAD"));
    }
  }

  private static String describe(Response response) throws IOException {
    int status = response.status();
    boolean hasSeveralCodes = status == 400 || status == 404 || status == 422;
    return hasSeveralCodes && response.body().length > 0
        ? response.json().get("code").asText()
        : Integer.toString(status);
  }
}
