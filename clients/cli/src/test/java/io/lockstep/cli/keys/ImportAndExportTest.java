package io.lockstep.cli.keys;

import static io.lockstep.cli.CannedNode.problem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.CannedNode;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.client.Json;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ImportAndExportTest {
  private static final int BATCHES = 8;
  private static final List<String> KEYS =
      IntStream.range(0, BATCHES * 256).mapToObj(number -> "k" + number).toList();
  private static final String DONE = "{'revision':9}";

  private final CannedNode node = new CannedNode();

  @AfterEach
  void stop() {
    node.close();
  }

  private void importKeys(int status, List<String> responses) {
    List<Json> items =
        KEYS.stream().map(key -> Json.object().put("key", key).put("value", "v")).toList();
    node.input = Json.object().put("items", items).toBytes();
    node.defaultReply = DONE;
    node.run(status, "kv import - --timeout 5m", responses.toArray(new String[0]));
  }

  /** One field of all steps in a branch of the transactions. */
  private static List<String> sent(List<String> bodies, String branch, String field) {
    return bodies.stream()
        .flatMap(body -> Json.parse(body).list(branch).stream())
        .map(step -> new String(Base64.getDecoder().decode(step.text(field)), UTF_8))
        .toList();
  }

  @Test
  void importChecksAllKeysWithoutValuesAndThenWritesThemInOrder() {
    importKeys(ExitStatus.OK, List.of());

    List<String> checks = node.bodies.subList(0, BATCHES);
    assertEquals(Set.copyOf(KEYS), Set.copyOf(sent(checks, "else", "put_b64")));
    assertEquals(Set.of(""), Set.copyOf(sent(checks, "else", "value_base64")));
    List<String> writes = node.bodies.subList(BATCHES, node.bodies.size());
    assertEquals(KEYS, sent(writes, "then", "put_b64"));
    assertEquals(Set.of("v"), Set.copyOf(sent(writes, "then", "value_base64")));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, BATCHES - 1})
  void importWritesNothingIfACheckIsRefused(int passedChecks) {
    List<String> responses = new ArrayList<>(Collections.nCopies(passedChecks, DONE));
    responses.add(problem(403, "forbidden"));

    importKeys(ExitStatus.NO_PERMISSION, responses);

    assertEquals(List.of(), sent(node.bodies, "then", "put_b64"));
  }

  @Test
  void exportReadsEachPageOnce() {
    node.run(ExitStatus.OK, "kv export", page("a", true), page("b", true), page("c", false));

    List<Json> items = Json.parse(node.output).list("items");
    assertEquals(List.of("a", "b", "c"), items.stream().map(item -> item.text("key")).toList());
    assertEquals(3, node.requests.size());
  }

  @Test
  void exportReportsTheRefusalOfALaterPage() {
    node.run(ExitStatus.NO_PERMISSION, "kv export", page("a", true), problem(403, "forbidden"));

    assertTrue(node.output.contains("{\"key\":\"a\""), node.output);
  }

  /** One of three pages with a key each. */
  private static String page(String key, boolean more) {
    return """
    {'revision':9,'count':3,'more':%s,'next':'%s',
     'items':[{'key':'%s','value':'v','create_revision':1,'mod_revision':1,'version':1}]}
    """
        .formatted(more, key, key);
  }
}
