package io.lockstep.cli.admin;

import static io.lockstep.cli.CannedNode.problem;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.CannedNode;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** {@code lockstep status} prints the node's findings, and adds none of its own. */
class StatusCommandTest {
  private static final String CLUSTER =
      "{'node':'n1','leader':'n1','term':1,'revision':1,'oldest_revision':1,'level':10,"
          + "'warnings':['From the cluster page.'],"
          + "'state':{'keys':0,'leases':0,'locks_held':0,'used_bytes':0}}";

  @AutoClose private final CannedNode node = new CannedNode();

  @Test
  void findingsAreWarningsAndTheCommandStillSucceeds() {
    String said = node.run(0, "status", CLUSTER, "{'findings':[{'text':'One.'},{'text':'Two.'}]}");
    assertTrue(said.contains("Warning: One.\nWarning: Two."), said);
    assertFalse(said.contains("From the cluster page"), said);
  }

  @Test
  void withoutFindingsTheCommandShowsWhatItKnowsAndSaysThatMoreMayExist() {
    String said = node.run(0, "status", CLUSTER, problem(404, "no-such-route"));
    assertTrue(said.contains("Warning: From the cluster page."), said);
    assertTrue(said.contains("Warning: n1 has not reported all its problems"), said);
  }
}
