package io.lockstep.http.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.tree.Acl;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A node with one session that writes to its tree. */
abstract class TreeTestBase {
  static final List<AclEntry> OPEN = Acl.OPEN.entries();
  static final String ANN = TreeWriter.ANN_HEADER;

  HttpTestNode node;
  RawHttpClient http;
  TreeWriter client;

  @BeforeEach
  void start() {
    node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
    http = node.client();
    client = new TreeWriter(node);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  JsonNode call(int status, String method, String route, String body, String... headers)
      throws IOException {
    RawHttpClient.Response response = http.call(method, "/v1/tree/" + route, body, headers);
    assertEquals(status, response.status(), response::text);
    return response.json();
  }

  JsonNode get(String route, String... headers) throws IOException {
    return call(200, "GET", route, "", headers);
  }

  /** The code of the error for a read. */
  String refusal(int status, String route, String... headers) throws IOException {
    return call(status, "GET", route, "", headers).get("code").asText();
  }

  /** A field of each item in a list. */
  static List<String> column(JsonNode list, String field) {
    return list.valueStream().map(item -> item.path(field).asText()).toList();
  }

  /** Creates the children {@code n0} to {@code n(count - 1)} in one revision. */
  long createChildren(String parent, int count) {
    return client.write(
        IntStream.range(0, count)
            .mapToObj(i -> TreeWriter.node(parent + "/n" + i, "", OPEN, TreeStep.Create.PERSISTENT))
            .toArray(TreeStep[]::new));
  }
}
