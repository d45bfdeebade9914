package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.OTHER;
import static io.lockstep.service.CoordinatorFixture.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Command.ReserveIds;
import io.lockstep.kv.command.Command.SetSequence;
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Failure.IdsExhausted;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestPriority;
import io.lockstep.kv.command.Result.IdsTaken;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.service.CoordinatorFixture.Answers;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader allocates ids from memory, confirms each result, and never returns an id twice. */
class IdAllocatorTest {
  private static final Bytes NAME = Bytes.utf8("order");

  private final CoordinatorFixture node = new CoordinatorFixture();

  private Answers request(TakeIds take) {
    Answers answers = node.submit(take, 5_000);
    node.time.advance(0);
    return answers;
  }

  private Answers request(long count) {
    return request(new TakeIds(NAME, count, false));
  }

  private void confirmReads() {
    while (!node.reads.isEmpty()) {
      node.reads.remove(0).current(1);
      node.time.advance(0);
    }
  }

  private static IdsTaken ids(Answers answers) {
    return (IdsTaken) answers.applied().result();
  }

  /** Uses 1,000 ids and then one more, so that the leader has a whole block. */
  private void fillBlock() {
    for (long count : List.of(1_000, 1)) {
      request(count);
      node.commit();
      confirmReads();
    }
  }

  @Test
  void blockBeginsWithoutSpareIdsAndDoublesWithUse() {
    List<Long> reserved = new ArrayList<>();
    for (long id = 1; id <= 3_000; id++) {
      Answers answers = request(1);
      if (!node.proposed.isEmpty()) {
        reserved.add(((ReserveIds) node.proposed.get(0).command()).count());
        node.commit();
      }
      confirmReads();
      assertEquals(id, ids(answers).first());
    }
    assertEquals("[1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1001, 1001]", reserved.toString());
  }

  @Test
  void oneEntryReservesIdsForAThousandRequests() {
    fillBlock();
    List<Answers> all = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      all.add(request(1));
    }
    assertTrue(node.proposed.isEmpty(), "the ids come from memory");
    assertTrue(
        all.stream().allMatch(one -> one.all.isEmpty()),
        "no ids are returned before they are confirmed");
    confirmReads();
    for (int i = 0; i < 1_000; i++) {
      assertEquals(i + 1_002, ids(all.get(i)).first());
    }
    request(1);
    assertInstanceOf(ReserveIds.class, node.proposed.get(0).command(), "the block is used up");
    assertEquals(1, node.coordinator.openRequests().outstanding());
  }

  @Test
  void largeRequestGetsConsecutiveIdsFromTheExtendedBlock() {
    fillBlock();
    Answers batch = request(5_000);
    Answers next = request(1);
    assertEquals(1, node.proposed.size(), "one reservation at a time");
    node.commit();
    confirmReads();
    assertEquals(new IdsTaken(1_002, 6_001, 0), ids(batch), "the rest of the first block is used");
    assertEquals(6_002, ids(next).first());
  }

  @Test
  void requestBeyondTheMaximumDoesNotFailThoseBehindIt() {
    node.applyElsewhere(new RaiseLevel(Level.TENTH));
    node.applyElsewhere(new SetSequence(NAME, 0, 10));
    Answers first = request(4);
    Answers large = request(7);
    Answers small = request(6);
    node.commit();
    node.commit();
    node.commit();
    confirmReads();
    assertEquals(new IdsTaken(1, 4, 0), ids(first));
    assertEquals(new IdsExhausted(), large.applied().result());
    assertEquals(new IdsTaken(5, 10, 0), ids(small));
  }

  @Test
  void reservationOfAnotherNodeInvalidatesTheBlock() {
    fillBlock();
    Answers answers = request(1);
    node.applyElsewhere(new ReserveIds(NAME, 500, 77, 0));
    confirmReads();
    assertTrue(answers.all.isEmpty(), "the ids came from an invalid block");
    node.commit();
    confirmReads();
    assertEquals(2_502, ids(answers).first());
  }

  @Test
  void idsOfAnInvalidBlockAreNotReturnedAfterANewReservation() {
    fillBlock();
    Answers early = request(1);
    node.applyElsewhere(new ReserveIds(NAME, 500, 77, 0));
    Answers large = request(5_000);
    node.commit();
    confirmReads();
    assertTrue(ids(large).first() > 2_501);
    assertTrue(ids(early).first() > ids(large).last(), "the request gets new ids");
  }

  @Test
  void idsAreNotReturnedAfterTheLeaderStepsDown() {
    fillBlock();
    Answers answers = request(1);
    node.leader = OTHER;
    confirmReads();
    assertTrue(answers.all.isEmpty());
    node.time.advance(40);
    assertEquals(
        RequestPriority.IDS,
        node.onlyForward().priority(),
        "the request is forwarded to the new leader");
  }

  @Test
  void requestIsNotAppliedIfTheReadRoundFails() {
    fillBlock();
    Answers answers = request(1);
    node.reads.get(0).failed(new Outcome.NotLeader(null));
    node.leader = null;
    node.time.advance(6_000);
    assertEquals(new SubmissionResult.NotApplied(RequestRefusal.NO_LEADER), answers.only());
    assertEquals(0, node.coordinator.openRequests().outstanding());
  }

  @Test
  void requestIsTriedAgainAfterAFailedReservation() {
    Answers answers = request(1);
    node.fail(new Outcome.Unknown());
    assertTrue(answers.all.isEmpty(), "the request has no ids yet and can be tried again");
    node.time.advance(40);
    node.commit();
    confirmReads();
    assertEquals(1, ids(answers).first());
    Answers refused = request(new TakeIds(Bytes.EMPTY, 1, false));
    node.commit();
    assertInstanceOf(KeyLengthInvalid.class, refused.applied().result());
    node.room = Room.RESERVE;
    assertEquals(new SubmissionResult.NotApplied(RequestRefusal.NO_SPACE), request(1).only());
  }

  @Test
  void requestWithAKeyIsStoredInTheLogAndNeedsNoReadRound() {
    fillBlock();
    Answers answers = node.submitKeyed(new TakeIds(NAME, 3, false), "k");
    node.time.advance(0);
    assertEquals(new IdsTaken(1_002, 1_004, 0), idsIn(node.proposed.get(0).command()));
    assertTrue(answers.all.isEmpty());
    node.commit();
    assertEquals(new IdsTaken(1_002, 1_004, 0), ids(answers), "without a read round");
    Answers again = node.submitKeyed(new TakeIds(NAME, 3, false), "k");
    node.time.advance(0);
    node.commit();
    assertEquals(new IdsTaken(1_002, 1_004, 0), ids(again));
    assertTrue(again.applied().replayed());
    Answers next = request(1);
    confirmReads();
    assertEquals(1_008, ids(next).first(), "the ids allocated for the retry are not used");
  }

  private static IdsTaken idsIn(Command command) {
    TakeIds take = (TakeIds) command;
    return new IdsTaken(take.first(), take.first() + take.count() - 1, take.stampFirst());
  }

  @Test
  void stampsFollowTheClockAndNeverDecrease() {
    node.wallMillis = 1_000_000;
    Answers one = request(new TakeIds(NAME, 2, true));
    node.commit();
    confirmReads();
    assertEquals(1_000_000L << 16, ids(one).stampFirst());
    node.wallMillis = 5;
    Answers back = request(new TakeIds(NAME, 1, true));
    node.commit();
    confirmReads();
    assertEquals((1_000_000L << 16) + 2, ids(back).stampFirst(), "the clock was set back");
    node.wallMillis = 1_010_000;
    Answers ahead = request(new TakeIds(NAME, 1, true));
    assertEquals(1, node.proposed.size(), "stamps of this time were not reserved");
    node.commit();
    confirmReads();
    assertEquals(1_010_000L << 16, ids(ahead).stampFirst());
    assertEquals(4, ids(ahead).first(), "no ids are lost");
  }

  @Test
  void stampsContinueAfterThoseOfALeaderWithAFastClock() {
    node.applyElsewhere(new ReserveIds(NAME, 10, 77, 1L << 50));
    Answers answers = request(new TakeIds(NAME, 1, true));
    node.commit();
    node.commit();
    confirmReads();
    assertEquals(1L << 50, ids(answers).stampFirst());
  }

  @Test
  void forwardedRequestGetsIds() {
    fillBlock();
    Request request = new Request("t", null, new TakeIds(NAME, 7, false));
    node.arrive(
        OTHER, new ServiceMessage.Forward(3, 9, RequestPriority.IDS, RequestCodec.encode(request)));
    assertTrue(node.sent.isEmpty());
    confirmReads();
    ServiceMessage.Answered back = (ServiceMessage.Answered) node.sent.get(0).message();
    assertEquals(new IdsTaken(1_002, 1_008, 0), back.applied().result());
    assertEquals(SELF, node.coordinator.self());
    assertEquals(0, node.coordinator.openRequests().outstanding());
  }

  @Test
  void forwardedRequestIsRefusedIfTheReadRoundHasNoAnswer() {
    fillBlock();
    Request request = new Request("t", null, new TakeIds(NAME, 7, false));
    node.arrive(
        OTHER, new ServiceMessage.Forward(3, 9, RequestPriority.IDS, RequestCodec.encode(request)));
    node.time.advance(5_000);
    assertInstanceOf(ServiceMessage.Refused.class, node.sent.get(0).message());
    assertEquals(0, node.coordinator.openRequests().outstanding());
  }
}
