package io.lockstep.cli.admin;

import static io.lockstep.cli.CannedNode.list;
import static io.lockstep.cli.CannedNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.CannedNode;
import io.lockstep.client.Lockstep;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The warnings of {@code lockstep status} about groups of shards. */
class ShardWarningsTest {
  private static final String IDLE = "{'name':'idle','worker_count':0,'unowned':1}";

  private final CannedNode node = new CannedNode();
  private final Lockstep client =
      Lockstep.builder().environment(Map.of()).withoutLogging().endpoints(node.endpoint()).build();

  @AfterEach
  void close() {
    client.close();
    node.close();
  }

  @Test
  void oneRequestNamesEachGroupWithItsProblems() {
    String all =
        "{'name':'all','worker_count':2,'unowned':1,'overdue':2,'failing':3,'given_back':4,"
            + "'long_reserved':5}";
    String starting = "{'name':'new','worker_count':1,'unowned':8,'starts_in_ms':10}";

    assertEquals(
        List.of(
            "The group 'all' has 1 unowned shard, 2 overdue shards, 3 failing shards, 4 given-back"
                + " shards, 5 long-reserved shards. 'lockstep shards show GROUP' has the"
                + " details.",
            "The group 'idle' has 1 unowned shard. It has no worker: start one, or delete the group"
                + " with 'lockstep shards delete'."),
        read(list(all, starting, IDLE)));
    assertEquals(List.of("/v1/shards?problems&consistency=stale"), node.requests);
  }

  @ParameterizedTest
  @CsvSource({"403, forbidden", "401, unauthenticated"})
  void refusedListGivesNoWarning(int status, String code) {
    assertEquals(List.of(), read(problem(status, code)));
  }

  @Test
  void failedCheckIsAWarning() {
    List<String> warnings = new ShardWarnings(client.http(), Duration.ofMillis(100)).read();

    assertTrue(warnings.getFirst().contains("could not be checked"), warnings::toString);
  }

  @Test
  void groupsAndRequestsAreBounded() {
    List<String> warnings = read(list(Collections.nCopies(500, IDLE).toArray(String[]::new)));
    assertEquals(11, warnings.size());
    assertTrue(warnings.getLast().startsWith("More groups"), warnings::toString);

    node.requests.clear();
    warnings = read(Collections.nCopies(50, "{'more':true,'next':'n'}").toArray(String[]::new));
    assertEquals(10, node.requests.size());
    assertTrue(warnings.getFirst().startsWith("Not all groups"), warnings::toString);
  }

  private List<String> read(String... replies) {
    node.replies.addAll(List.of(replies));
    return new ShardWarnings(client.http(), Duration.ofMinutes(1)).read();
  }
}
