package io.lockstep.kv;

import static io.lockstep.kv.LeaseUsers.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.kv.lease.LeaseListing;
import io.lockstep.kv.lease.LeaseView;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The list of the leases of one user. */
class OwnLeasesTest {
  private final LeaseUsers users = new LeaseUsers(Level.THIRD);

  private LeaseId grant(String user) {
    return users.apply(user, LeaseGranted.class, new LeaseGrant(10_000, 99)).lease();
  }

  @Test
  void pageThatEndsAtItsScanLimitRevealsNoLeaseOfAnotherUser() {
    users.role("team", write(ObjectKind.LEASE, ""));
    users.user("alice", List.of("team"));
    users.user("bob", List.of("team"));
    List<LeaseId> others = List.of(grant("bob"), grant("bob"), grant("bob"));
    LeaseId own = grant("alice");
    Listings listings = users.cluster.view().listings();

    LeaseListing first = listings.leasesOf("alice", null, labels -> true, 10, 3, null);
    assertEquals(List.of(), first.items());
    assertNotNull(first.next());
    assertFalse(others.contains(first.next()));

    LeaseListing second = listings.leasesOf("alice", first.next(), labels -> true, 10, 3, null);
    assertEquals(List.of(own), second.items().stream().map(LeaseView::id).toList());
    assertEquals(null, second.next());
  }
}
