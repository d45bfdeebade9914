package io.lockstep.kv.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.Intents;
import io.lockstep.kv.command.Failure.AmbiguousToken;
import io.lockstep.kv.command.Failure.AnswersFull;
import io.lockstep.kv.command.Failure.CandidateNotFound;
import io.lockstep.kv.command.Failure.ClaimLost;
import io.lockstep.kv.command.Failure.ConditionFailed;
import io.lockstep.kv.command.Failure.ConditionsFalse;
import io.lockstep.kv.command.Failure.CounterOverflow;
import io.lockstep.kv.command.Failure.DuplicateKey;
import io.lockstep.kv.command.Failure.GrantForgotten;
import io.lockstep.kv.command.Failure.GrantLost;
import io.lockstep.kv.command.Failure.IdsExhausted;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.KeyNotFound;
import io.lockstep.kv.command.Failure.KeyWithoutLease;
import io.lockstep.kv.command.Failure.LastBusyLock;
import io.lockstep.kv.command.Failure.LatchNotFound;
import io.lockstep.kv.command.Failure.LeaseEnded;
import io.lockstep.kv.command.Failure.LeaseExists;
import io.lockstep.kv.command.Failure.LeaseNotFound;
import io.lockstep.kv.command.Failure.LimitsContradict;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.Failure.LocksDiffer;
import io.lockstep.kv.command.Failure.MalformedCommand;
import io.lockstep.kv.command.Failure.ModeConflict;
import io.lockstep.kv.command.Failure.NameInUse;
import io.lockstep.kv.command.Failure.NameNotFound;
import io.lockstep.kv.command.Failure.NoLeaseToKeep;
import io.lockstep.kv.command.Failure.NotANumber;
import io.lockstep.kv.command.Failure.NotHolder;
import io.lockstep.kv.command.Failure.OperationRefused;
import io.lockstep.kv.command.Failure.PeriodDone;
import io.lockstep.kv.command.Failure.PeriodRunning;
import io.lockstep.kv.command.Failure.PermitsDiffer;
import io.lockstep.kv.command.Failure.PoolExhausted;
import io.lockstep.kv.command.Failure.QueueFull;
import io.lockstep.kv.command.Failure.QuotaExceeded;
import io.lockstep.kv.command.Failure.RequestMismatch;
import io.lockstep.kv.command.Failure.RevisionUnreadable;
import io.lockstep.kv.command.Failure.SemaphoreLimitDiffers;
import io.lockstep.kv.command.Failure.SizeDiffers;
import io.lockstep.kv.command.Failure.StaleFence;
import io.lockstep.kv.command.Failure.StaleToken;
import io.lockstep.kv.command.Failure.TicketEnded;
import io.lockstep.kv.command.Failure.TicketNotFound;
import io.lockstep.kv.command.Failure.TooManyKeysInRange;
import io.lockstep.kv.command.Failure.TooManyKeysOnLease;
import io.lockstep.kv.command.Failure.TtlOutOfRange;
import io.lockstep.kv.command.Failure.TxnTooLarge;
import io.lockstep.kv.command.Failure.ValueTooLarge;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.RenewalResult.Polled;
import io.lockstep.kv.command.RenewalResult.Refused;
import io.lockstep.kv.command.Result.Added;
import io.lockstep.kv.command.Result.Done;
import io.lockstep.kv.command.Result.FenceAdvanced;
import io.lockstep.kv.command.Result.IdsReserved;
import io.lockstep.kv.command.Result.IdsTaken;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.KeysDeleted;
import io.lockstep.kv.command.Result.LatchState;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.kv.command.Result.LeaseRevoked;
import io.lockstep.kv.command.Result.LimitsSet;
import io.lockstep.kv.command.Result.LockForced;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.LockReleased;
import io.lockstep.kv.command.Result.OutcomeOnly;
import io.lockstep.kv.command.Result.PeriodClaimed;
import io.lockstep.kv.command.Result.PeriodFinished;
import io.lockstep.kv.command.Result.Proclaimed;
import io.lockstep.kv.command.Result.RecordsFound;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.Result.Transferred;
import io.lockstep.kv.command.Result.TtlKeyPut;
import io.lockstep.kv.command.Result.TxnDone;
import io.lockstep.kv.command.Result.WaitCancelled;
import io.lockstep.kv.command.Result.WorkerLeased;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Each result has one encoding, and no other bytes decode to it. */
class ResultCodecTest {
  private static final LeaseId LEASE = new LeaseId(9, -3);
  private static final TicketId TICKET = new TicketId(1L << 40, 4);
  private static final Bytes NAME = Bytes.utf8("lock");
  private static final LockName LOCK = LockName.lock(NAME);
  private static final List<LockName> OTHER_LOCKS =
      List.of(LockName.lock(Bytes.utf8("z1")), LockName.lock(Bytes.utf8("z2")));
  private static final LockName ELECTION = LockName.election(NAME);
  private static final LockName SEMAPHORE = LockName.semaphore(NAME);
  private static final LockGranted PERMITS =
      new LockGranted(SEMAPHORE, LockMode.SHARED, 47, LEASE, TICKET, 5, 4).of(new Permits(2, 300));
  private static final KeyMeta META = new KeyMeta(2, 300, 4, LEASE);
  private static final HolderInfo HOLDER = new HolderInfo("owner \u00e9", 47, LEASE, 47, 5_000);

  private static final KeyRecord RECORD = new KeyRecord(NAME, Bytes.utf8("v"), "text/plain", META);

  private static final List<Result> RESULTS =
      List.of(
          new KeyPut(META, true),
          new KeyPut(new KeyMeta(1, 2, 3, null), false),
          new KeysDeleted(7, true),
          new Result.Reverted(1, 2, 3, 4),
          new Result.AccessChanged(true),
          new Failure.Forbidden(new Need.OnName(ObjectKind.KEY, Verb.READ, Bytes.utf8("app"))),
          new Failure.Forbidden(Need.on(ObjectKind.CLUSTER, Verb.ADMIN)),
          new Failure.Forbidden(new Need.OnLease(LEASE, Verb.WRITE)),
          new Failure.Forbidden(new Need.OnlyNodes()),
          new Failure.AccessHasChanged(),
          new Failure.AccessNameNotFound("alice"),
          new Failure.ReservedName("root"),
          new Failure.TooManyAccessNames(100),
          new Failure.LevelTooLow(2),
          new LeaseGranted(LEASE, 5_000, 4_000),
          new Renewed(
              List.of(
                  new Alive(LEASE, 5, 4, new GrantReport(2, LostGrants.NONE)),
                  new Alive(
                      LEASE,
                      5,
                      4,
                      new GrantReport(
                          0,
                          LostGrants.UNKNOWN.with(
                              new LostGrant(ObjectKind.ONCE, Bytes.utf8("o"), 9)))))),
          new Renewed(List.of(new Alive(LEASE, 5, 4), new Refused(new LeaseEnded(LEASE, 3)))),
          new Renewed(
              List.of(
                  new Polled(new LockQueued(LOCK, TICKET, LEASE, 3, 100)),
                  new Polled(new LockQueued(LOCK, TICKET, null, 3, 100, OTHER_LOCKS)),
                  new Polled(
                      new LockGranted(ELECTION, LockMode.EXCLUSIVE, 47, LEASE, TICKET, 5, 4)),
                  new Polled(PERMITS))),
          PERMITS,
          new LeaseRevoked(LEASE, 2),
          new LockGranted(LOCK, LockMode.EXCLUSIVE, 47, LEASE, TICKET, 5_000, 4_000),
          new LockGranted(LOCK, LockMode.SHARED, 47, LEASE, TICKET, 5_000, 4_000),
          new LockGranted(ELECTION, LockMode.EXCLUSIVE, 47, LEASE, TICKET, 5_000, 4_000),
          new LockQueued(LOCK, TICKET, LEASE, 3, 100),
          new LockQueued(LOCK, TICKET, LEASE, 3, 100, OTHER_LOCKS),
          new LockGranted(LOCK, LockMode.EXCLUSIVE, 47, LEASE, TICKET, 5_000, 4_000)
              .with(OTHER_LOCKS),
          new LockQueued(ELECTION, TICKET, null, 3, 100),
          new LockReleased(LOCK, 47),
          new LockReleased(ELECTION, 47),
          new LockForced(LOCK, 47, 2),
          new LockForced(ELECTION, 47, 1),
          new Proclaimed(ELECTION, 47),
          new Transferred(ELECTION, 48, "candidate"),
          new CandidateNotFound("candidate"),
          new AmbiguousToken(47),
          new ModeConflict(LockMode.SHARED),
          new PermitsDiffer(3),
          new Failure.SeparateLease(),
          new Failure.Deadlock(Intents.cycle()),
          new SemaphoreLimitDiffers(10, 12),
          new LockGranted(SEMAPHORE, LockMode.SHARED, 47, LEASE, TICKET, 5_000, 4_000),
          new LockReleased(SEMAPHORE, 47),
          new WaitCancelled(true),
          new Done(),
          new LimitsSet(Limits.DEFAULT.withQuotaBytes(1L << 33)),
          new LimitsContradict(Limit.STORED_ANSWER_AGE_MIN),
          new OutcomeOnly(true),
          new Added(META, Long.MIN_VALUE, false),
          new RecordsFound(List.of(RECORD, RECORD), 7, true),
          new RecordsFound(List.of(), 0, false),
          new TxnDone(
              false,
              List.of(
                  new KeyPut(META, true),
                  new RecordsFound(List.of(RECORD), 1, false),
                  new TxnDone(true, List.of(new Added(META, 5, true))))),
          new IdsReserved(5, 7, 3, 1, 1L << 59),
          new IdsTaken(9_001, 9_100, 0),
          new FenceAdvanced(47, true),
          new Result.SequenceSet(1L << 58, 9_999, 7, true),
          new Failure.SequenceWaiting(7, 9_999),
          new Failure.SequenceBound(Failure.SequenceBound.Kind.MAX_BELOW_RESERVED, 6),
          new Failure.LayoutDiffers(new IdLayout(-1, 12)),
          new IdsExhausted(),
          new StaleFence(47, 52),
          new WorkerLeased(LEASE, 17, 1L << 41, 0, 30_000, 29_000),
          new WorkerLeased(LEASE, 17, 1L << 41, 1L << 42, 30_000, 29_000),
          new Renewed(
              List.of(new Alive(LEASE, 5, 4, new GrantReport(0, LostGrants.NONE), 1L << 42))),
          new SizeDiffers(10, 12),
          new PoolExhausted(1_024, 0),
          new LatchState(3, 2),
          new PeriodClaimed(47, LEASE, 5_000, 4_000),
          new PeriodFinished(47),
          new LatchNotFound(),
          new PeriodRunning(47, 300),
          new PeriodDone(47),
          new PeriodDone(47, 1_000),
          new Failure.PeriodRunning(47, 5, 1_000),
          new Result.PeriodClaimed(47, new LeaseId(1, 2), 5, 4, 1_000),
          new Failure.NotDue(1_000),
          new ClaimLost(46),
          new NameNotFound(),
          new NameInUse(3, 5_000),
          new Result.BackupPeriod("default", Result.BackupPeriod.Status.RUNNING, 0, 9_000, 300),
          new Failure.TooManySchedules(16),
          new KeyNotFound(),
          new TtlKeyPut(META, true, 30_000, 29_000),
          new KeyWithoutLease(),
          new Failure.SessionRefused(SessionRefusal.MOVED),
          new TreeResult.Removed(7, 9_000, 3),
          new TreeResult.Imported(1_000),
          new TreeResult.Edited(3),
          new TreeResult.PartAdded(true),
          new Failure.EditRefused(TreeError.NOT_EMPTY),
          new Failure.ImportRefused(999, ImportState.FUTURE_ZXID),
          new TreeResult.Connected(7, 2, 30_000),
          new TreeResult.Written(
              List.of(
                  new WriteOutcome.Refused(8, 1, TreeError.NO_NODE),
                  new WriteOutcome.Applied(
                      9,
                      List.of(
                          WriteOutcome.StepResult.NONE,
                          new WriteOutcome.StepResult(
                              "/a",
                              new Stat(
                                  /* czxid= */ 1,
                                  /* mzxid= */ 2,
                                  /* ctime= */ 3,
                                  /* mtime= */ 4,
                                  /* version= */ 5,
                                  /* cversion= */ -1,
                                  /* aversion= */ 7,
                                  /* ephemeralOwner= */ 8,
                                  /* dataLength= */ 9,
                                  /* numChildren= */ 10,
                                  /* pzxid= */ 11)))))),
          new NoLeaseToKeep(),
          new NotANumber(),
          new CounterOverflow(Long.MIN_VALUE),
          new Failure.OutOfBounds(0, -1, 0),
          new Failure.OutOfBounds(2, 3, 2, 1_000),
          new DuplicateKey(NAME),
          new ConditionsFalse(255),
          new OperationRefused(true, 3, new OperationRefused(false, 0, new NotANumber())),
          new TxnTooLarge(TxnBound.ANSWER_BYTES, 1 << 20),
          new TxnTooLarge(TxnBound.KEYS_COMPARED, 1),
          new TxnTooLarge(TxnBound.KEYS_DELETED, 1),
          new TxnTooLarge(TxnBound.KEYS_READ, 10_000),
          new ConditionFailed(null, null, null),
          new ConditionFailed(META, null, null),
          new ConditionFailed(META, Bytes.utf8("value"), "text/plain"),
          new LeaseNotFound(LEASE),
          new LeaseEnded(LEASE, 0),
          new TtlOutOfRange(1_000, 86_400_000),
          new LockHeld(LockBusyReason.HELD, HOLDER, 5_001, 0),
          new LockHeld(LockBusyReason.QUEUED, HOLDER, 5_001, 9),
          new LockHeld(LockBusyReason.RESERVED, null, 1, 2),
          new LockHeld(LockBusyReason.DELAY, null, 1, 0),
          new LastBusyLock(LOCK, new LockHeld(LockBusyReason.HELD, HOLDER, 5_001, 0)),
          new LastBusyLock(LOCK, new LockHeld(LockBusyReason.RESERVED, null, 7, 1)),
          new LocksDiffer(LOCK),
          new NotHolder(HOLDER),
          new NotHolder(null),
          new GrantForgotten(HOLDER),
          new GrantForgotten(null),
          new GrantLost(47),
          new TicketEnded(TICKET),
          new TicketNotFound(TICKET),
          new StaleToken(NAME, 46, 47),
          new StaleToken(GuardKind.ONCE, NAME, 46, 47),
          new StaleToken(GuardKind.SHARD, NAME, 46, 47),
          new Result.GroupJoined(10_000, LEASE, 5_000, 4_000),
          new Result.ShardsReleased(1_000),
          new Result.ShardsGivenBack(1_000),
          new Result.WorkersDrained(10_000),
          new Result.WorkerRemoved(LEASE, 4_000),
          new Result.WorkerRemoved(null, 0),
          new Failure.GroupNotFound(),
          new Failure.WorkerNotFound(),
          new Failure.CountDiffers(1, 10_000),
          new Failure.WorkerExists(LEASE, 4_000),
          new Failure.TooManyWorkers(1_000),
          new Failure.TooManyGroups(10_000),
          new Result.Reverted(1, 2, 3, 4, 10_000),
          new Failure.ShardNotMoving(9_999),
          new QuotaExceeded(10, 9),
          new TooManyKeysOnLease(10_000),
          new Failure.TooMuchWork(),
          new Failure.ExpiryBacklog(),
          new TooManyKeysInRange(20_000, 10_000),
          new Failure.KeysChanged(Bytes.utf8("k")),
          new Failure.RevertTooLarge(10_000),
          new Failure.RevertOutOfHistory(2, 3, 9),
          new QueueFull(10_000),
          new AnswersFull(200_000),
          new Failure.QuotaReached(QuotaSubject.user("ann"), QuotaLimit.LOCKS, 10, 12),
          new Failure.QuotaNotFound(),
          new Failure.TooManyQuotas(1_000),
          new RequestMismatch(),
          new Failure.RequestSuperseded(),
          new ValueTooLarge(1),
          new KeyLengthInvalid(1_024),
          new LeaseExists(new LeaseId(0, -7)),
          new RevisionUnreadable(9, 10, 300),
          new MalformedCommand("no such thing"));

  @Test
  void decodedResultEqualsTheOriginal() {
    for (Result result : RESULTS) {
      boolean failed = result instanceof Failure;
      for (FirstOutcome first : FirstOutcome.values()) {
        boolean replayed = failed || first != FirstOutcome.SHOWN_BY_RESULT;
        AppliedResult applied = new AppliedResult(12, 300, replayed, first, result);
        assertEquals(applied, ResultCodec.decode(ResultCodec.encode(applied)));
      }
    }
  }

  @Test
  void invalidReplayFlagsAreMalformed() {
    AppliedResult replayed = new AppliedResult(1, 1, true, FirstOutcome.APPLIED, new Done());
    byte[] bytes = ResultCodec.encode(replayed).toArray();
    assertEquals(3, bytes[3]);
    for (int flags : new int[] {2, 4, 255}) {
      bytes[3] = (byte) flags;
      assertThrows(Malformed.class, () -> ResultCodec.decode(Bytes.wrap(bytes)));
    }
  }

  @Test
  void everyTypeOfResultIsTested() {
    TreeSet<String> listed = new TreeSet<>();
    RESULTS.forEach(result -> listed.add(result.getClass().getSimpleName()));
    assertAllListed(Result.Success.class, listed);
    assertAllListed(Failure.class, listed);
  }

  private static void assertAllListed(Class<?> type, Set<String> listed) {
    for (Class<?> subtype : type.getPermittedSubclasses()) {
      if (subtype.isSealed()) {
        assertAllListed(subtype, listed);
      } else {
        assertTrue(listed.contains(subtype.getSimpleName()), subtype.getSimpleName());
      }
    }
  }

  @Test
  void resultOfAWrongLengthIsMalformed() {
    for (Result result : RESULTS) {
      byte[] whole = ResultCodec.encode(new AppliedResult(12, 300, false, result)).toArray();
      for (int length = 0; length < whole.length; length++) {
        Bytes cut = Bytes.wrap(Arrays.copyOf(whole, length));
        assertThrows(Malformed.class, () -> ResultCodec.decode(cut));
      }
      Bytes longer = Bytes.wrap(Arrays.copyOf(whole, whole.length + 1));
      assertThrows(Malformed.class, () -> ResultCodec.decode(longer));
    }
  }

  @Test
  void damagedResultIsRefusedOrCanonical() {
    SplittableRandom random = new SplittableRandom(1);
    int refused = 0;
    for (int i = 0; i < 200; i++) {
      for (Result result : RESULTS) {
        byte[] bytes = ResultCodec.encode(new AppliedResult(12, 300, false, result)).toArray();
        bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
        Bytes damaged = Bytes.wrap(bytes);
        try {
          assertEquals(damaged, ResultCodec.encode(ResultCodec.decode(damaged)));
        } catch (Malformed e) {
          refused++;
        }
      }
    }
    assertTrue(refused > 200, "some damaged results are refused");
  }
}
