package io.lockstep.conformance;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.regex.Pattern;

/** Moves a client to a follower, and lets it write until it sends its writes to the leader. */
record LeaderStep(DrivenClient client, String key) {
  /** The first endpoint of each client is the leader. */
  private static final int LEADER = 0;

  private static final Pattern PUT = Pattern.compile("^PUT ");

  void run() throws IOException, InterruptedException {
    client.proxy.add(
        new Fault(Fault.Action.REFUSE, PUT, DrivenClient.command("fault").put("times", 1)));
    Expectation.require(!putReachesLeader(), "the client stayed at a node that refused it");
    Await.until("a write at the leader", this::putReachesLeader);
  }

  private boolean putReachesLeader() {
    ObjectNode put =
        JsonNodeFactory.instance.objectNode().put("do", "put").put("key", key).put("value", "v");
    Expectation.check(put, DriverProcess.await(client.send(put)));
    return client.proxy.requests(PUT).getLast().node == LEADER;
  }
}
