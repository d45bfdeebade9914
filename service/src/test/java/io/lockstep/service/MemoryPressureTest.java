package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.OTHER;
import static io.lockstep.service.CoordinatorFixture.SELF;
import static io.lockstep.service.CoordinatorFixture.THIRD;
import static io.lockstep.service.CoordinatorFixture.put;
import static io.lockstep.service.CoordinatorFixture.renew;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestPriority;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.service.CoordinatorFixture.Answers;
import io.lockstep.service.CoordinatorFixture.Proposed;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes stay out of the log while the leader is short of memory for its snapshot. */
class MemoryPressureTest {
  private static final Command LARGE = putOf(400_000);
  private static final SubmissionResult REFUSED =
      new SubmissionResult.NotApplied(RequestRefusal.OVERLOADED);

  /** Its key is long, so it has the window of writes with a few KiB. */
  private static final Command DELETE =
      new Command.Delete(Bytes.wrap(new byte[8_000]), new KeyCondition.Always(), List.of(), false);

  private static final Membership THREE = new Membership(List.of(SELF, OTHER, THIRD));

  private final CoordinatorFixture node = new CoordinatorFixture();

  private static Command putOf(int bytes) {
    return new Command.Put(
        Bytes.utf8("k"),
        Bytes.wrap(new byte[bytes]),
        "",
        new LeaseBinding.Detach(),
        new KeyCondition.Always(),
        List.of(),
        false);
  }

  private List<Answers> submit(int count, Command command) {
    List<Answers> all = Stream.generate(() -> node.submit(command, 60_000)).limit(count).toList();
    node.time.advance(0);
    return all;
  }

  private List<Command> proposed() {
    return node.proposed.stream().map(Proposed::command).toList();
  }

  /** The reports that a follower sends within one run of its periodic work after each change. */
  private static List<MemberReport> reportsOfFollower(boolean isCurrent, boolean... shortages) {
    return reportsOfFollower(isCurrent, Room.AMPLE, shortages);
  }

  private static List<MemberReport> reportsOfFollower(
      boolean isCurrent, Room room, boolean... shortages) {
    CoordinatorFixture follower = new CoordinatorFixture();
    follower.membership = new Membership(List.of(SELF, OTHER));
    follower.leader = OTHER;
    follower.room = room;
    follower.coordinator.reports().reportClients(() -> new ClientLoad(0, 0, 0));
    follower.confirmedAtNanos = isCurrent ? follower.time.in(0) : RaftStatus.NEVER;
    follower.coordinator.start();
    for (boolean isShort : shortages) {
      follower.shortOfMemory = isShort;
      follower.time.advance(CoordinatorOptions.DEFAULT.housekeepingMillis());
    }
    return follower.sent.stream()
        .map(sent -> sent.message() instanceof ServiceMessage.Report one ? one.report() : null)
        .filter(report -> report != null)
        .toList();
  }

  private void arrive(MemberReport report) {
    node.arrive(THIRD, new ServiceMessage.Report(7, 0, report));
  }

  @Test
  void largeWriteWaitsForTheSnapshotAndAllElsePasses() {
    node.shortOfMemory = true;
    Answers large = submit(1, LARGE).getFirst();
    submit(30, putOf(8_000));
    List<Command> others =
        List.of(
            put("k"),
            DELETE,
            new Command.LeaseGrant(5_000, 1),
            new Command.LeaseRevoke(new LeaseId(1, 1)),
            renew(new LeaseId(1, 1)));
    others.forEach(command -> submit(1, command));
    node.time.advance(15_000);
    assertEquals(others, proposed());
    assertEquals(List.of(), large.all);

    node.shortOfMemory = false;
    node.time.advance(20);
    node.commit();
    assertInstanceOf(SubmissionResult.Done.class, large.only());
  }

  @Test
  void writesThatAlreadyWaitInTheirWindowStayOutOfTheLog() {
    submit(40, putOf(8_000));
    submit(1, DELETE);
    node.shortOfMemory = true;
    node.commit();
    node.time.advance(100);
    assertEquals(List.of(DELETE), proposed());
  }

  @Test
  void writeThatWaitsUntilItsDeadlineIsNotApplied() {
    node.shortOfMemory = true;
    Answers large = node.submit(LARGE, 1_000);
    node.time.advance(1_100);
    assertEquals(REFUSED, large.only());
    assertEquals(0, node.coordinator.openRequests().outstanding());
  }

  @Test
  void waitingWritesTakeLittleMemoryAndLeaveRoomForDeletes() {
    node.shortOfMemory = true;
    List<Answers> large = submit(200, LARGE);
    assertEquals(REFUSED, large.getLast().only());
    long waiting = large.stream().filter(answers -> answers.all.isEmpty()).count();
    assertEquals(CoordinatorOptions.DEFAULT.outstandingBytesMax() / 4 / 400_000, waiting);

    submit(CoordinatorOptions.DEFAULT.outstandingMax(), putOf(1_000));
    submit(1, DELETE);
    assertEquals(DELETE, proposed().getLast());
  }

  @Test
  void smallWritesGoOnSlowly() {
    node.shortOfMemory = true;
    List<Answers> small = submit(200, putOf(4_000));
    for (int second = 1; second <= 3; second++) {
      node.commit();
      node.commit();
      long done = small.stream().filter(answers -> !answers.all.isEmpty()).count();
      assertEquals(second * Math.ceilDiv(MemoryPressure.SMALL_BYTES_PER_SECOND, 4_000), done);
      node.time.advance(1_000);
    }
  }

  @Test
  void writesWaitForAnotherLeaderWhichReportsEachChangeAtOnce() {
    node.membership = THREE;
    node.leader = THIRD;
    List<MemberReport> reports = reportsOfFollower(true, false, true, false);
    assertEquals(3, reports.size());
    arrive(reports.get(1));
    submit(1, LARGE);
    node.time.advance(1_000);
    assertEquals(List.of(), node.forwards());

    arrive(reports.get(2));
    node.time.advance(20);
    assertEquals(1, node.forwards().size());
  }

  @Test
  void shortageEndsWhenTheReportsOfTheLeaderStop() {
    node.membership = THREE;
    node.leader = THIRD;
    arrive(reportsOfFollower(true, true).getFirst());
    submit(1, LARGE);
    node.time.advance(5_020);
    assertEquals(1, node.forwards().size());
  }

  /**
   * Sets the members n1, n2 and so on: each is short of memory (S), short of disk space (D), fit
   * (f), far behind (b) or silent (-). This node is n1.
   */
  private void setMembers(String states) {
    node.shortOfMemory = states.charAt(0) == 'S';
    node.room = states.charAt(0) == 'D' ? Room.RESERVE : Room.AMPLE;
    for (int i = 1; i < states.length(); i++) {
      char state = states.charAt(i);
      if (state != '-') {
        MemberReport report =
            reportsOfFollower(state != 'b', state == 'D' ? Room.RESERVE : Room.AMPLE, state == 'S')
                .getFirst();
        node.arrive(new NodeId("n" + (i + 1)), new ServiceMessage.Report(7, 0, report));
      }
    }
  }

  private static List<NodeId> ids(String numbers) {
    return numbers.chars().mapToObj(number -> new NodeId("n" + (char) number)).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "Sff, n1, true",
    "fSf, n2, true",
    "Sff, n2, false",
    "ffS, n1, false",
    "fSS, n1, false",
    "f-S, n1, false",
  })
  void writesWaitOnlyForTheLeader(String states, String leader, boolean waits) {
    node.membership = THREE;
    node.leader = new NodeId(leader);
    setMembers(states);
    submit(1, LARGE);
    assertEquals(waits ? 0 : 1, proposed().size() + node.forwards().size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"Dbfff", "DDfff", "DSfff"})
  void leaderWithAFullDiskTransfersToAHealthyVoterAfterASecond(String states) {
    node.membership = new Membership(ids("12345"));
    node.coordinator.start();
    node.time.advance(3_000);
    setMembers(states);
    node.time.advance(800);
    assertEquals(List.of(), node.transfers);
    node.time.advance(3_000);
    assertEquals(List.of("n3 DISK_FULL"), node.transfers);
  }

  /** A transfer to a paused voter would stop all writes, also renewals, for an election timeout. */
  @Test
  void sickLeaderPassesOverAVoterWhoseReportsHaveJustStopped() {
    node.membership = THREE;
    node.coordinator.start();
    setMembers("fff");
    node.time.advance(2_000);
    setMembers("D-f");
    node.time.advance(1_500);
    assertEquals(List.of("n3 DISK_FULL"), node.transfers);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Sff", "DSf", "D-f", "Dbf", "ffD", "DDf"})
  void leaderStaysUnlessOnlyItsDiskStopsTheWrites(String states) {
    node.membership = THREE;
    node.coordinator.start();
    setMembers(states);
    node.time.advance(4_000);
    assertEquals(List.of(), node.transfers);
  }

  @Test
  void clientsAreNotAskedToMoveToAVoterThatIsShortOfMemory() {
    node.membership = THREE;
    node.coordinator.reports().reportClients(() -> new ClientLoad(3_000, 0, 0));
    node.coordinator.start();
    setMembers("fSf");
    node.time.advance(CoordinatorOptions.DEFAULT.housekeepingMillis());
    assertEquals("n3", node.coordinator.reports().balance().takeMove());
  }

  @Test
  void onlyTheTimeInWhichWritesWaitIsCounted() {
    node.membership = THREE;
    node.coordinator.start();
    setMembers("ffS");
    node.time.advance(2_000);
    assertEquals(0, node.coordinator.writesHeldNanos());
    setMembers("Sff");
    node.time.advance(3_000);
    setMembers("fff");
    node.time.advance(2_000);
    assertEquals(3, node.coordinator.writesHeldNanos() / 1e9, 0.1);
  }

  /** A follower of version 0.7.0 holds nothing back. */
  @Test
  void leaderRefusesLargeForwardedWrites() {
    node.shortOfMemory = true;
    forward(1, RequestPriority.WRITE, LARGE);
    forward(2, RequestPriority.REMOVE, DELETE);
    forward(3, RequestPriority.WRITE, put("k"));
    assertEquals(List.of(DELETE, put("k")), proposed());
    assertEquals(
        new ServiceMessage.Refused(7, 1, RequestRefusal.OVERLOADED),
        node.sent.getFirst().message());
  }

  @Test
  void largeWriteThatTheLeaderRefusesWaitsAtTheFollowerAndIsSentAgain() {
    node.membership = new Membership(List.of(SELF, OTHER));
    node.leader = OTHER;
    Answers answers = submit(1, LARGE).getFirst();
    long id = node.onlyForward().id();
    node.sent.clear();

    node.arrive(OTHER, new ServiceMessage.Refused(7, id, RequestRefusal.OVERLOADED));
    node.time.advance(200);
    assertEquals(List.of(), node.forwards());
    node.time.advance(100);

    assertEquals(1, node.forwards().size());
    assertEquals(List.of(), answers.all);
  }

  private void forward(long id, RequestPriority priority, Command command) {
    Bytes payload = RequestCodec.encode(new Request("t", null, command));
    node.arrive(OTHER, new ServiceMessage.Forward(7, id, priority, payload));
  }

  /** The report of a member that is too old ends before the strain, which five bytes follow. */
  @Test
  void reportWithoutAStrainOrWithAnUnknownOneHasNone() {
    byte[] bytes = reportsOfFollower(true, true).getFirst().encode().toArray();
    int strain = bytes.length - 7;
    MemberReport released = MemberReport.decode(Bytes.wrap(Arrays.copyOf(bytes, strain)));
    assertEquals(SnapshotStrain.NONE, released.strain());
    assertTrue(released.stalenessMillis() >= 0);
    bytes[strain] = 99;
    assertEquals(released, MemberReport.decode(Bytes.wrap(Arrays.copyOf(bytes, strain + 1))));
  }
}
