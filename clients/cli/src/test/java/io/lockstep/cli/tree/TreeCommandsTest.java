package io.lockstep.cli.tree;

import static io.lockstep.cli.CannedNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.CannedNode;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands for ZooKeeper's tree, with the responses of rare states. */
class TreeCommandsTest {
  private static final String REMOVED = "{'id':'0x1f','expires_in_ms':9000,'ephemeral_count':2}";
  private static final String PREVIEW =
      "{'to_revision':7,'revision':9,'created':3,'updated':0,'skipped':1,'hidden':2,'changes':["
          + "{'path':'/a\\u202e','action':'skip','reason':'ephemeral'}]}";
  private static final String STEP = "{'created':1,'updated':0,'skipped':0,'hidden':0,'revision':";

  private final CannedNode node = new CannedNode();

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void missingNodeIsExplained() {
    assertHas("does not exist", node.run(1, "tree show /a", problem(404, "node-not-found")));
  }

  @Test
  void listAndHistoryFollowAllPages() {
    String page = "{'path':'/a','children':[{'name':'%s'}],'more':%s,'next':'n'}";
    String list =
        node.run(0, "tree list /a", page.formatted("x", true), page.formatted("y", false));
    assertHas("x no access - - - - -\ny no access", list);
    assertHas("after=n", node.requests.get(1));

    String changes = "{'changes':[],'hidden':2,'oldest_revision':1,'more':%s,'next':'n'}";
    String first = changes.formatted(true);
    String last = changes.formatted(false);
    assertHas("ACLs hide 4 changes", node.run(0, "tree history /a", first, last));
  }

  @Test
  void waitForARemovedSessionEndsWithItsNodesOrWithItsTime() {
    String ended = problem(404, "session-not-found");
    String said = node.run(0, "tree remove-session --wait 0x1f", REMOVED, "{}", ended);
    assertHas("The ZooKeeper session and its znodes are gone.", said);
    assertHas("It ends in 9s, with 2 ephemeral znodes.", said);
    assertHas("stays removed", node.run(75, "tree remove-session 0x1f --wait 0", REMOVED, "{}"));
  }

  @Test
  void revertAppliesEachStepAndReportsWhatItHasLeft() {
    String first = STEP + "10,'next':'/a/b'}";
    String said = node.run(0, "tree revert /a --to 7 -y", PREVIEW, first, STEP + "11}");
    assertHas("skip /a\\u202e: an ephemeral znode has its path now\n... and 3 more znodes", said);
    assertHas("Reverted 2 znodes at revision 11.", said);
    assertHas("ACLs hide 2 znodes", said);
    assertHas("skipped 1 more znode", said);

    said = node.run(77, "tree revert /a --to 5m -y", PREVIEW, first, problem(403, "forbidden"));
    assertHas("reverted only 1 znode: run the command again with --to 7", said);
  }

  @Test
  void revertWithoutAnAnswerChangesNothing() {
    assertHas("Revert 3 znodes? [y/N]", node.run(1, "tree revert /a --to 7", PREVIEW));
    assertFalse(node.run(0, "tree revert /a --to 7 --dry-run", PREVIEW).contains("[y/N]"));
    assertEquals(2, node.requests.size());
  }

  @ParameterizedTest
  @CsvSource({
    "sessions 31, is not a ZooKeeper session",
    "remove-session 0x1/.., is not a ZooKeeper session",
    "sizes --depth 17, give 1 to 16",
    "holder /a --limit 0, give 1 to 1000",
    "revert / --to 5m, add --all",
    "revert /a --all --to 5m, --all needs the path /",
    "revert /a --to 5m -o json, cannot ask",
    "revert /a, --to"
  })
  void wrongArgumentIsAUsageError(String command, String message) {
    assertHas(message, node.run(2, "tree " + command));
    assertEquals(List.of(), node.requests);
  }

  private static void assertHas(String part, String text) {
    assertTrue(text.contains(part), text);
  }
}
