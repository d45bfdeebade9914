package io.lockstep.cli.shards;

import static io.lockstep.cli.CannedNode.list;
import static io.lockstep.cli.CannedNode.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.CannedNode;
import io.lockstep.client.Json;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands for shards, with the responses of rare states. */
class ShardCommandsTest {
  private static final String DRAINING = "{'owned':2}";

  private final CannedNode node = new CannedNode();

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void groupWithoutWorkersIsShownAsIdle() {
    String idle = group("g", 0, "'unowned':4,'balanced':false");
    assertHas("and no worker, so nobody works on them.", node.run(0, "shards g", idle));
    assertHas("g 4 0 0 0 0 0 4 no -", node.run(0, "shards", list(idle)));
  }

  @Test
  void groupShowsItsErrorsAsTextAndItsDrainsAndDelays() {
    String error = "'last_error':'no\\u001b[2J\\ndisk'";
    String shards =
        IntStream.range(0, 14)
            .mapToObj(n ->
                "{'shard':%s,'state':'owned','failed_worker':'a','failing':%s,%s}"
                    .formatted(n, n < 2, n < 2 ? error : "'last_error':'e" + n + "'"))
            .collect(Collectors.joining(","));
    String workers =
        worker("a", 0, 0, "'draining':true,'given_back':2," + error)
            + ","
            + worker("b", 0, 0, "'crash_loop':true,'waits_ms':9000")
            + ","
            + worker("c", 0, 0, "'waits_ms':5000");
    String counts = "'balanced':false,'failing':2,'given_back':12,'long_reserved':3,'draining':1";
    String group = group("g", 3, counts + ",'shards':[" + shards + "],'workers':[" + workers + "]");

    String shown = node.run(0, "shards g", group);

    assertHas("3 workers, and is not balanced.", shown);
    assertHas("failing: 0-1, last on 'a': no\\u001b[2J\\ndisk\n", shown);
    assertHas("given back: 10, last on 'a': e10\n given back: 11-13, with other errors", shown);
    assertHas("long reserved: 3 shards", shown);
    assertHas("\na draining ", shown);
    assertHas("'a' has given back 2 shards: no\\u001b[2J\\ndisk\n", shown);
    assertHas("'b' is in a crash loop, and waits for 9s.", shown);
    assertHas("'c' takes only unowned and drained shards for another 5s.", shown);
    assertHas(
        "no 2 failing, 12 given back, 3 long reserved, 1 draining",
        node.run(0, "shards", list(group)));
  }

  @ParameterizedTest
  @CsvSource({"g a --wait", "--wait g a", "g --wait a", "g a --wait 1h", "--wait=1h g a"})
  void waitSaysOnceWhyShardsStayAndEndsWhenTheyHaveMoved(String arguments) {
    String kept = drained(2, 0, "");
    String said =
        node.run(
            0,
            "shards drain " + arguments,
            DRAINING,
            kept,
            kept,
            drained(1, 1, ""),
            drained(0, 0, ""));

    assertTrue(said.matches("Drained 'a'.\n.* 2 shards: no other worker can take them.*\n"), said);
    assertEquals("/v1/shards/g?worker=a", node.requests.getLast());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          0 | ""                | 75 | no other worker can take them
          2 | ""                | 75 | give a longer --wait
          2 | 'overdue':1       | 75 | 'lockstep shards remove' forces the move
          0 | 'draining':false  | 1  | somebody has cancelled it
          """)
  void unfinishedWaitNamesItsCause(int moving, String fields, int status, String cause) {
    assertHas(
        cause, node.run(status, "shards drain g a --wait 0", DRAINING, drained(2, moving, fields)));
  }

  @Test
  void drainWithoutWaitSendsOneRequest() {
    assertHas(
        "Draining 'a', 'b', with 2 shards to go.", node.run(0, "shards drain g a b", DRAINING));
    assertHas("\"owned\":2", node.run(0, "shards drain g a -o json", DRAINING));
    assertHas("Cancelled the drain of 'a'.", node.run(0, "shards drain g a --cancel", DRAINING));
    assertEquals(3, node.requests.size());
  }

  @ParameterizedTest
  @CsvSource({
    "shards drain g, WORKER",
    "shards drain g a --wait --cancel, exclude each other",
    "shards drain g a --wait 30, not a duration",
    "shards drain g a --wait=soon, not a duration",
    "shard g --initial-delay 11m -- true, --initial-delay is 11m: give up to 10m",
    "shard g --rebalance-delay 1h -- true, --rebalance-delay is 1h: give up to 10m"
  })
  void wrongArgumentIsAUsageError(String arguments, String message) {
    assertHas(message, node.run(2, arguments));
    assertEquals(List.of(), node.requests);
  }

  private static String drained(int owned, int moving, String fields) {
    String worker = with(worker("a", owned, moving, "'draining':true"), fields);
    return group("g", 1, "'workers':[" + worker + "]");
  }

  private static String worker(String name, int owned, int moving, String fields) {
    return with(
        "{'worker':'%s','state':'active','weight':1,'target':0,'owned':%s,'moving':%s,'overdue':0}"
            .formatted(name, owned, moving),
        fields);
  }

  private static String group(String name, int workers, String fields) {
    return with(
        "{'name':'%s','count':4,'worker_count':%s,'owned':0,'moving':0,'overdue':0,'reserved':0,"
                .formatted(name, workers)
            + "'unowned':0,'balanced':true}",
        fields);
  }

  private static String with(String object, String fields) {
    Json json = parse(object);
    parse("{" + fields + "}").fields().forEach(json::put);
    return json.toString();
  }

  private static void assertHas(String part, String text) {
    assertTrue(text.contains(part), text);
  }
}
