package io.lockstep.raft.core;

import static io.lockstep.raft.paper.Subject.A;
import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static io.lockstep.raft.paper.Subject.D;
import static io.lockstep.raft.paper.Subject.contact;
import static io.lockstep.raft.paper.Subject.membership;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Invariant;
import io.lockstep.raft.Learner;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.codec.MembershipCodec;
import io.lockstep.raft.paper.Subject;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MembershipTest {
  private static final Membership ABC = new Membership(List.of(C, A, B));
  private static final Membership FULL =
      new Membership(
          List.of(A, B),
          List.of(A, C),
          List.of(new Learner(D, false, B), new Learner(new NodeId("o"), true, null)),
          List.of(contact(D), contact(A)),
          700);

  @Test
  void itComesBackAsItWasWritten() {
    for (Membership each : List.of(ABC, FULL, FULL.settled())) {
      assertEquals(each, MembershipCodec.decode(MembershipCodec.encode(each)));
    }
  }

  /**
   * A corrupted or truncated encoding is either refused, or is the only valid encoding of another
   * membership.
   */
  @Test
  void whatNobodyWritesIsMalformed() {
    byte[] written = MembershipCodec.encode(FULL).toArray();
    Random random = new Random(5);
    for (int run = 0; run < 5_000; run++) {
      byte[] hostile = written.clone();
      hostile[random.nextInt(hostile.length)] ^= (byte) (1 << random.nextInt(8));
      int end = random.nextBoolean() ? hostile.length : random.nextInt(hostile.length);
      Bytes bytes = Bytes.copyOf(hostile, 0, end);
      try {
        assertEquals(bytes, MembershipCodec.encode(MembershipCodec.decode(bytes)));
      } catch (Malformed expected) {
        assertTrue(expected.getMessage() != null && !expected.getMessage().isEmpty());
      }
    }
  }

  @Test
  void otherFormatsAreRefusedByTheirNumber() {
    byte[] other = MembershipCodec.encode(ABC).toArray();
    for (byte version : new byte[] {2, 5}) {
      other[0] = version;
      Malformed refused =
          assertThrows(Malformed.class, () -> MembershipCodec.decode(Bytes.wrap(other)));
      assertEquals("membership format " + version + ", this build reads 4", refused.getMessage());
    }
  }

  @Test
  void noLeaseIsLongerThanTheBound() {
    long most = Membership.LEASE_MILLIS_MAX;
    assertEquals(most, ABC.withLease(most).leaseMillis());
    assertThrows(Invariant.Broken.class, () -> ABC.withLease(most + 1));
    assertThrows(Invariant.Broken.class, () -> ABC.withLease(-1));
  }

  /** Changing the members keeps the lease setting, and changing that setting keeps the members. */
  @Test
  void membersAndLeaseChangeByThemselves() {
    Membership on = ABC.withLease(500);
    assertEquals(500, on.withLearner(new Learner(D, true, null), contact(D)).leaseMillis());
    assertEquals(500, on.joining(List.of(A, B)).leaseMillis());
    assertEquals(500, on.joining(List.of(A, B)).settled().leaseMillis());
    assertEquals(500, on.withContacts(List.of(contact(A))).leaseMillis());
    assertEquals(ABC, on.withLease(0));
  }

  /** A lease that was switched off or shortened still counts until that change is committed. */
  @Test
  void theLongestLeaseThatMayBeInForceCounts() {
    MembershipHistory log = new MembershipHistory(0, ABC.withLease(900), List.of());
    log.append(List.of(membership(3, 1, ABC.withLease(500)), membership(5, 1, ABC)));
    assertEquals(900, log.view(A, 2).leaseMillis());
    assertEquals(500, log.view(A, 4).leaseMillis());
    assertEquals(0, log.view(A, 5).leaseMillis());
    log.truncateFrom(5);
    assertEquals(500, log.view(A, 4).leaseMillis());
  }

  @Test
  void aCountBeyondTheBoundAllocatesNothing() {
    ByteWriter many = new ByteWriter(64).u8(MembershipCodec.VERSION).varint(8);
    for (int i = 0; i < 8; i++) {
      many.text("n" + i);
    }
    assertThrows(Malformed.class, () -> MembershipCodec.decode(many.toBytes()));
  }

  @Test
  void onlyMembersContactsAreKept() {
    assertEquals(List.of(contact(A)), ABC.withContacts(List.of(contact(A), contact(D))).contacts());
    assertEquals(
        List.of(),
        ABC.withLearner(new Learner(D, true, null), contact(D)).withoutLearner(D).contacts());
    Membership joint = ABC.withContacts(List.of(contact(C))).joining(List.of(A, B));
    assertEquals(List.of(contact(C)), joint.contacts(), "it must be reached to the end");
    assertEquals(List.of(), joint.settled().contacts());
  }

  @Test
  void aLearnerReplacesAVoterThatIsThere() {
    Membership waiting =
        ABC.withLearner(new Learner(D, false, C), contact(D)).joining(List.of(A, B)).settled();
    assertEquals(List.of(new Learner(D, false, null)), waiting.learners());
  }

  @Test
  void theLogSaysWhatIsInForceWhere() {
    Membership second = ABC.joining(List.of(A, B));
    Membership third = second.settled();
    MembershipHistory log = new MembershipHistory(0, ABC, List.of(membership(3, 1, second)));
    log.append(List.of(Subject.entry(4, 1), membership(5, 1, third)));
    assertEquals(
        new MembershipView(5, third, false, List.of(ABC, second, third), List.of(B, C)),
        log.view(A, 2));
    assertEquals(List.of(second, third), log.view(A, 3).possible());
    assertEquals(new MembershipView(5, third, true, List.of(third), List.of(B)), log.view(A, 5));
    assertTrue(log.view(A, 4).canLead(C));
    assertFalse(log.view(A, 5).canLead(C));
    log.truncateFrom(5);
    assertEquals(second, log.view(A, 0).active());
    log.truncateFrom(2);
    assertEquals(ABC, log.view(A, 0).active());
    assertEquals(0, log.lastIndex());
  }

  @Test
  void aCompactedLogKeepsWhatIsInForce() {
    Membership second = ABC.joining(List.of(A, B));
    MembershipHistory log =
        new MembershipHistory(
            0, ABC, List.of(membership(3, 1, second), membership(5, 1, second.settled())));
    log.compactTo(4);
    assertEquals(List.of(second, second.settled()), log.view(A, 4).possible());
    log.compactTo(9);
    assertEquals(second.settled(), log.view(A, 9).active());
    assertThrows(Invariant.Broken.class, () -> log.truncateFrom(9));
    log.restore(20, ABC);
    assertEquals(ABC, log.view(A, 20).active());
    assertEquals(20, log.lastIndex());
  }

  @Test
  void whatASnapshotHoldsIsNotCountedAgain() {
    Membership second = ABC.joining(List.of(A, B));
    MembershipHistory log = new MembershipHistory(4, second, List.of(membership(3, 1, ABC)));
    assertEquals(second, log.view(A, 4).active());
    assertEquals(4, log.lastIndex());
  }
}
