package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.OTHER;
import static io.lockstep.service.CoordinatorFixture.SELF;
import static io.lockstep.service.CoordinatorFixture.START;
import static io.lockstep.service.CoordinatorFixture.THIRD;
import static io.lockstep.service.CoordinatorFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.TestMachine;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestPriority;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.command.Transaction;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.Timing;
import io.lockstep.service.CoordinatorFixture.Answers;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Requests that this node forwards to the leader, and those that it receives as leader. */
class ForwardingTest {
  private static final AppliedResult DONE = new AppliedResult(9, 5, false, new Result.Done());
  private static final Timing MEASURED = new Timing(1_000, 20_000, 3_000_000, 0);
  private final CoordinatorFixture node = new CoordinatorFixture();

  private Answers submitToOtherLeader() {
    node.leader = OTHER;
    Answers answers = node.submit(put("k"), 5_000);
    assertEquals(OTHER, node.sent.get(0).to());
    return answers;
  }

  @Test
  void leadersResultIsReturned() {
    Answers answers = submitToOtherLeader();
    node.arrive(OTHER, new ServiceMessage.Answered(START, node.onlyForward().id(), DONE, MEASURED));
    assertEquals(DONE, answers.applied());
    assertEquals(MEASURED, answers.timing(), "measured by the leader");
    assertEquals(0, node.coordinator.openRequests().outstanding());
  }

  @Test
  void outcomeIsUnknownIfTheConnectionIsClosed() {
    Answers answers = submitToOtherLeader();
    node.coordinator.onDisconnected(THIRD);
    assertTrue(answers.all.isEmpty(), "the connection to another node does not matter");
    node.coordinator.onDisconnected(OTHER);
    assertInstanceOf(SubmissionResult.Unknown.class, answers.only());
    node.time.advance(10_000);
    assertEquals(1, node.forwards().size(), "sent once");
    answers.only();
  }

  @Test
  void outcomeIsUnknownWithoutAnAnswerByTheDeadline() {
    Answers answers = submitToOtherLeader();
    node.time.advance(4_990);
    assertTrue(answers.all.isEmpty());
    node.time.advance(50);
    assertInstanceOf(SubmissionResult.Unknown.class, answers.only());
    node.arrive(OTHER, new ServiceMessage.Answered(START, node.onlyForward().id(), DONE, MEASURED));
    node.coordinator.onDisconnected(OTHER);
    node.time.advance(10_000);
    answers.only();
    assertEquals(1, node.forwards().size(), "sent once");
  }

  @Test
  void outcomeIsUnknownIfTheLeaderDoesNotKnowIt() {
    Answers answers = submitToOtherLeader();
    node.arrive(OTHER, new ServiceMessage.OutcomeUnknown(START, node.onlyForward().id()));
    assertInstanceOf(SubmissionResult.Unknown.class, answers.only());
    node.time.advance(10_000);
    assertEquals(1, node.forwards().size(), "sent once");
  }

  @Test
  void refusedRequestIsSentToTheNewLeader() {
    Answers answers = submitToOtherLeader();
    long first = node.onlyForward().id();
    node.arrive(OTHER, new ServiceMessage.Refused(START, first, RequestRefusal.NO_LEADER));
    node.leader = THIRD;
    node.time.advance(100);
    assertEquals(2, node.sent.size());
    assertEquals(THIRD, node.sent.get(1).to());
    long second = node.sent.get(1).message().id();
    assertNotEquals(first, second, "each attempt has its own id");
    node.arrive(OTHER, new ServiceMessage.Answered(START, first, DONE, MEASURED));
    assertTrue(answers.all.isEmpty(), "an answer to the refused attempt is ignored");
    node.arrive(OTHER, new ServiceMessage.Answered(START, second, DONE, MEASURED));
    assertTrue(answers.all.isEmpty(), "an answer of another node is ignored");
    node.arrive(THIRD, new ServiceMessage.Answered(START, second, DONE, MEASURED));
    assertEquals(DONE, answers.applied());
  }

  @Test
  void refusalForLackOfSpaceOrCapacityIsFinal() {
    for (RequestRefusal refusal :
        new RequestRefusal[] {RequestRefusal.OVERLOADED, RequestRefusal.NO_SPACE}) {
      node.sent.clear();
      Answers answers = submitToOtherLeader();
      node.arrive(OTHER, new ServiceMessage.Refused(START, node.onlyForward().id(), refusal));
      assertEquals(new SubmissionResult.NotApplied(refusal), answers.only());
    }
  }

  @Test
  void requestThatWasNotSentIsSentWhenTheLeaderIsConnected() {
    node.leader = OTHER;
    node.connected = false;
    Answers answers = node.submit(put("k"), 5_000);
    node.time.advance(1_000);
    assertTrue(answers.all.isEmpty());
    node.connected = true;
    node.time.advance(100);
    node.arrive(OTHER, new ServiceMessage.Answered(START, node.onlyForward().id(), DONE, MEASURED));
    assertEquals(DONE, answers.applied());
  }

  @Test
  void answerIsSentWhenTheOtherNodeIsConnected() {
    Request request = new Request("t", null, put("k"));
    node.arrive(
        OTHER,
        new ServiceMessage.Forward(3, 1, RequestPriority.WRITE, RequestCodec.encode(request)));
    node.connected = false;
    node.commit();
    node.time.advance(1_000);
    assertTrue(node.sent.isEmpty());
    node.connected = true;
    node.time.advance(100);
    assertInstanceOf(ServiceMessage.Answered.class, node.sent.getFirst().message());
    node.time.advance(10_000);
    assertEquals(1, node.sent.size(), "sent once");
  }

  @Test
  void unsentAnswersAboveTheirLimitBecomeUnknownOutcomes() {
    node.applyElsewhere(TestMachine.put("large", "x".repeat(500 << 10)));
    Operation get = new Operation.Get(KeyRange.of(Bytes.utf8("large")), 1, false);
    Command read = new Command.Txn(new Transaction(List.of(), List.of(get, get), null), List.of());
    Bytes payload = RequestCodec.encode(new Request("t", null, read));
    for (int round = 0; round < 2; round++) {
      node.sent.clear();
      for (int id = 0; id < 40; id++) {
        node.arrive(OTHER, new ServiceMessage.Forward(round, id, RequestPriority.WRITE, payload));
      }
      node.connected = false;
      node.commit();
      node.connected = true;
      node.time.advance(100);
      assertEquals(40, node.sent.size());
      assertEquals(
          7,
          node.sent.stream()
              .filter(sent -> sent.message() instanceof ServiceMessage.OutcomeUnknown)
              .count());
    }
  }

  @Test
  void requestWithoutALeaderIsNotApplied() {
    node.leader = null;
    Answers answers = node.submit(put("k"), 2_000);
    node.time.advance(2_100);
    assertEquals(new SubmissionResult.NotApplied(RequestRefusal.NO_LEADER), answers.only());
    assertTrue(node.sent.isEmpty() && node.proposed.isEmpty(), "the request was not sent");
    node.leader = SELF;
    node.time.advance(1_000);
    assertTrue(node.proposed.isEmpty(), "the request is not sent after its deadline");
  }

  @Test
  void answersToAnotherRunAreIgnored() {
    Answers answers = submitToOtherLeader();
    long id = node.onlyForward().id();
    node.arrive(OTHER, new ServiceMessage.Answered(START - 1, id, DONE, MEASURED));
    node.arrive(OTHER, new ServiceMessage.Refused(START - 1, id, RequestRefusal.OVERLOADED));
    node.arrive(OTHER, new ServiceMessage.OutcomeUnknown(START + 1, id));
    node.arrive(OTHER, new ServiceMessage.Answered(START, id + 1, DONE, MEASURED));
    assertTrue(answers.all.isEmpty());
  }

  @Test
  void repeatedAnswerIsIgnored() {
    Answers answers = submitToOtherLeader();
    ServiceMessage answer =
        new ServiceMessage.Answered(START, node.onlyForward().id(), DONE, MEASURED);
    node.arrive(OTHER, answer);
    node.arrive(OTHER, answer);
    answers.only();
  }

  private ServiceMessage.Forward forward(long id) {
    Bytes payload = RequestCodec.encode(new Request("t", null, put("k")));
    return new ServiceMessage.Forward(3, id, RequestPriority.WRITE, payload);
  }

  @Test
  void followerRefusesForwardedRequests() {
    node.leader = THIRD;
    node.arrive(OTHER, forward(1));
    node.leader = OTHER;
    node.arrive(OTHER, forward(2));
    assertTrue(node.forwards().isEmpty(), "a forwarded request is not forwarded again");
    assertEquals(
        new ServiceMessage.Refused(3, 1, RequestRefusal.NO_LEADER), node.sent.get(0).message());
    assertEquals(
        new ServiceMessage.Refused(3, 2, RequestRefusal.NO_LEADER), node.sent.get(1).message());
    assertEquals(OTHER, node.sent.get(1).to());
  }

  @Test
  void leaderProposesAndAnswersOnce() {
    node.arrive(OTHER, forward(4));
    assertEquals(1, node.proposed.size());
    node.commit();
    ServiceMessage.Answered answered = (ServiceMessage.Answered) node.sent.get(0).message();
    assertEquals(4, answered.id());
    assertEquals(node.timing, answered.timing());
    assertInstanceOf(Result.KeyPut.class, answered.applied().result());
    assertEquals(1, node.sent.size());
    assertEquals(0, node.coordinator.openRequests().outstanding());
  }

  @Test
  void leaderThatStepsDownReportsTheOutcome() {
    node.arrive(OTHER, forward(5));
    node.fail(new Outcome.Unknown());
    assertEquals(new ServiceMessage.OutcomeUnknown(3, 5), node.sent.get(0).message());
    node.arrive(OTHER, forward(6));
    node.fail(new Outcome.NotLeader(THIRD));
    assertEquals(
        new ServiceMessage.Refused(3, 6, RequestRefusal.NO_LEADER), node.sent.get(1).message());
    node.arrive(OTHER, forward(7));
    node.fail(new Outcome.Overloaded());
    assertEquals(
        new ServiceMessage.Refused(3, 7, RequestRefusal.OVERLOADED), node.sent.get(2).message());
    assertEquals(0, node.coordinator.openRequests().outstanding());
  }

  @Test
  void stoppingLeaderRefusesForwardedRequests() {
    node.coordinator.beginShutdown();
    node.arrive(OTHER, forward(8));
    assertEquals(
        new ServiceMessage.Refused(3, 8, RequestRefusal.SHUTTING_DOWN), node.sent.get(0).message());
    assertTrue(node.proposed.isEmpty());
  }

  @Test
  void messagesSurviveEncoding() {
    ServiceMessage[] messages = {
      forward(1),
      new ServiceMessage.Answered(Long.MAX_VALUE, Long.MIN_VALUE, DONE, MEASURED),
      new ServiceMessage.Answered(1, 2, DONE, new Timing(0, Timing.NOT_FORCED, 0, 0)),
      new ServiceMessage.Answered(
          1, 2, DONE, new Timing(Long.MAX_VALUE, 0, Long.MAX_VALUE, Long.MAX_VALUE)),
      new ServiceMessage.Refused(1, 2, RequestRefusal.NO_SPACE),
      new ServiceMessage.OutcomeUnknown(-1, 0),
      new ServiceMessage.RequestConfirmation(
          1, 0, new LeaseId(3, -4), new TicketId(5, Long.MIN_VALUE)),
    };
    for (ServiceMessage message : messages) {
      assertEquals(message, ServiceCodec.decode(ServiceCodec.encode(message)));
    }
    for (RequestRefusal refusal : RequestRefusal.values()) {
      ServiceMessage message = new ServiceMessage.Refused(1, 2, refusal);
      assertEquals(message, ServiceCodec.decode(ServiceCodec.encode(message)));
    }
  }

  @Test
  void requestOfALaterVersionIsNotProposed() {
    byte[] later = forward(1).payload().toArray();
    later[0] = Byte.MAX_VALUE;
    node.arrive(OTHER, new ServiceMessage.Forward(3, 9, RequestPriority.WRITE, Bytes.wrap(later)));
    assertEquals(
        new ServiceMessage.Refused(3, 9, RequestRefusal.NO_LEADER), node.sent.get(0).message());
    assertTrue(node.proposed.isEmpty());
  }

  @Test
  void malformedMessagesAreDropped() {
    long seed = 11;
    Random random = new Random(seed);
    byte[] valid = ServiceCodec.encode(forward(1)).toArray();
    for (int i = 0; i < 20_000; i++) {
      byte[] bytes = new byte[random.nextInt(64)];
      random.nextBytes(bytes);
      if (i % 2 == 0) {
        bytes = valid.clone();
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      node.coordinator.onService(OTHER, Bytes.wrap(bytes));
    }
    node.coordinator.onService(OTHER, Bytes.wrap(new byte[ServiceCodec.BYTES_MAX + 1]));
    node.commit();
    assertTrue(node.forwards().isEmpty(), "seed " + seed);
  }
}
