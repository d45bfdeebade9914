package io.lockstep.system.clients.java;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ClusterStatus;
import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

@ExtendWith(LockstepExtension.class)
@Timeout(120)
@Isolated("it expects no warning from the shared node")
class ClusterStatusIT {
  @Test
  void singleNodeReportsItselfAsLeader(Lockstep ls, LockstepNode node) {
    long revision = ls.kv().put("status/key", "x");

    ClusterStatus status = ls.status();
    assertEquals(Optional.of(status.node()), status.leader());
    assertTrue(status.revision() >= revision);
    assertTrue(status.level() >= 3);
    assertEquals(List.of(), status.warnings());
    assertEquals(
        List.of(status.node()), status.members().stream().map(ClusterStatus.Member::id).toList());
    ClusterStatus.Member member = status.members().getFirst();
    assertEquals("voter", member.role());
    assertEquals(Optional.of(node.endpoint()), member.endpoint());
    assertTrue(member.isConnected() && member.version().isPresent() && member.lag().isPresent());
  }

  @Test
  void statusHasThePreferredZoneUntilItIsRemoved(Lockstep ls) {
    ls.setLeaderZone("east");
    assertEquals(Optional.of("east"), ls.status().leaderZone());
    assertEquals(Optional.empty(), ls.status().members().getFirst().zone());
    ls.setLeaderZone("");
    assertEquals(Optional.empty(), ls.status().leaderZone());
  }
}
