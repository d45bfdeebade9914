package io.lockstep.cli.locks;

import static io.lockstep.cli.CannedNode.problem;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.CannedNode;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ShowCommandTest {
  @AutoClose private final CannedNode node = new CannedNode();

  @Test
  void lockIsShownAlthoughTheReportOfProblemsIsRefused() {
    String free = "{'name':'l','state':'free','queue_length':0,'queue':[]}";
    String said = node.run(0, "locks show l", free, "{'history':[]}", problem(403, "forbidden"));
    assertTrue(said.contains("'l' is free"), said);
  }
}
