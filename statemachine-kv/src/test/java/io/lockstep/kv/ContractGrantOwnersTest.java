package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.FailedShard;
import io.lockstep.kv.command.Failure.Forbidden;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.ShardToken;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Contract (Permissions): only its owner or an administrator ends or changes a grant. */
class ContractGrantOwnersTest {
  private static final Bytes NAME = b("g");
  private static final LockName LOCK = LockName.lock(NAME);
  private static final LockName ELECTION = LockName.election(NAME);
  private static final LockName SEMAPHORE = LockName.semaphore(NAME);
  private static final long TTL = 10_000;
  private static final long NONCE = 7;
  private static final ShardToken SHARD = new ShardToken(0, 1);

  /** Each change lets Alice get a grant, and returns the command that concerns it. */
  enum Change {
    RELEASE_BY_TOKEN(ObjectKind.LOCK, users -> new Command.LockRelease(LOCK, token(users, LOCK))),
    RELEASE_BY_LEASE(
        ObjectKind.LOCK,
        users -> new Command.LockRelease(LOCK, new ByLease(acquire(users, "alice", LOCK).lease()))),
    RELEASE_LATER(ObjectKind.LOCK, users -> new Command.ReleaseAfter(LOCK, token(users, LOCK), 1)),
    NEW_TTL(ObjectKind.LOCK, users -> new Command.RenewWithTtl(LOCK, token(users, LOCK), TTL / 2)),
    CANCEL_GRANTED_TICKET(
        ObjectKind.LOCK,
        users -> new Command.CancelWait(LOCK, acquire(users, "alice", LOCK).ticket())),
    RELEASE_PERMITS(
        ObjectKind.SEMAPHORE, users -> new Command.LockRelease(SEMAPHORE, token(users, SEMAPHORE))),
    RESIGN(ObjectKind.ELECTION, users -> new Command.LockRelease(ELECTION, token(users, ELECTION))),
    PROCLAIM(
        ObjectKind.ELECTION,
        users -> new Command.Proclaim(ELECTION, token(users, ELECTION), b("value"))),
    TRANSFER(
        ObjectKind.ELECTION,
        users -> new Command.Transfer(ELECTION, token(users, ELECTION), "next")),
    FINISH_PERIOD(ObjectKind.ONCE, users -> new Command.FinishOnce(NAME, claim(users))),
    RELEASE_SHARDS(
        ObjectKind.SHARD, users -> new Command.ReleaseShards(NAME, join(users), List.of(SHARD))),
    GIVE_SHARDS_BACK(
        ObjectKind.SHARD,
        users ->
            new Command.GiveBackShards(NAME, join(users), List.of(new FailedShard(SHARD, "x"))));

    private final ObjectKind kind;

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final Function<LeaseUsers, Command> prepare;

    Change(ObjectKind kind, Function<LeaseUsers, Command> prepare) {
      this.kind = kind;
      this.prepare = prepare;
    }
  }

  @ParameterizedTest
  @EnumSource
  void otherUserWithWriteIsRefusedAndTheOwnerIsNot(Change change) {
    LeaseUsers users = usersAt(Level.ELEVENTH);
    Command command = change.prepare.apply(users);

    assertEquals(
        new Forbidden(new Need.OnName(change.kind, Verb.ADMIN, NAME)), users.apply("bob", command));
    assertPermitted(users, "alice", command);
  }

  @ParameterizedTest
  @EnumSource
  void administratorOfTheObjectOrOfLeasesIsPermitted(Change change) {
    for (ObjectKind kind : List.of(change.kind, ObjectKind.LEASE)) {
      LeaseUsers users = usersAt(Level.ELEVENTH);
      users.role("operator", new Permission(kind, KeyRange.prefix(b("")), false, false, true));
      users.user("bob", List.of("team", "operator"));

      assertPermitted(users, "bob", change.prepare.apply(users));
    }
  }

  @ParameterizedTest
  @EnumSource
  void otherUserIsPermittedBelowLevelEleven(Change change) {
    LeaseUsers users = usersAt(Level.TENTH);

    assertPermitted(users, "bob", change.prepare.apply(users));
  }

  @Test
  void otherUserStillRenewsAGrantAndUsesItInAGuard() {
    LeaseUsers users = usersAt(Level.ELEVENTH);
    ByToken grant = token(users, LOCK);

    users.apply(
        "bob", Result.Renewed.class, new Command.Renew(List.of(new Renewal.OfGrant(LOCK, grant))));
    users.apply(
        "bob",
        Result.KeyPut.class,
        TestMachine.guarded("k", "v", new LockGuard(NAME, grant.token())));
  }

  @Test
  void everyWriterReleasesAGrantWithoutOwner() {
    LeaseUsers users = usersAt(Level.ELEVENTH);
    long token = acquire(users, Principal.NODES, LOCK).token();

    users.apply("bob", Result.LockReleased.class, TestMachine.release("g", token));
  }

  private static void assertPermitted(LeaseUsers users, String user, Command command) {
    Result result = users.apply(user, command);
    assertFalse(result instanceof Forbidden, result::toString);
  }

  /** Alice and Bob have the same permissions. */
  private static LeaseUsers usersAt(int level) {
    LeaseUsers users = new LeaseUsers(level);
    Stream<ObjectKind> kinds =
        Stream.concat(Stream.of(ObjectKind.KEY), Stream.of(Change.values()).map(each -> each.kind));
    Stream<Permission> permissions =
        kinds
            .distinct()
            .map(kind -> new Permission(kind, KeyRange.prefix(b("")), true, true, false));
    users.role("team", permissions.toArray(Permission[]::new));
    users.user("alice", List.of("team"));
    users.user("bob", List.of("team"));
    return users;
  }

  private static ByToken token(LeaseUsers users, LockName name) {
    return new ByToken(acquire(users, "alice", name).token());
  }

  private static LockGranted acquire(LeaseUsers users, String user, LockName name) {
    LockRequest request =
        switch (name.kind()) {
          case LOCK -> LockRequest.of(LockMode.EXCLUSIVE, user);
          case ELECTION -> LockRequest.candidate(user, /* priority= */ 0, Bytes.EMPTY);
          case SEMAPHORE -> LockRequest.of(new Permits(1, 2), user);
        };
    return users.apply(
        user,
        LockGranted.class,
        new Command.LockAcquire(
            List.of(name),
            new OwnLease(TTL),
            request,
            /* queueTtlMillis= */ 0,
            TestMachine.SERVER,
            /* keepWaiting= */ false,
            NONCE,
            /* confirmable= */ false));
  }

  private static long claim(LeaseUsers users) {
    Command claim = new Command.ClaimOnce(NAME, b("today"), TTL, NONCE);
    return users.apply("alice", Result.PeriodClaimed.class, claim).token();
  }

  private static LeaseId join(LeaseUsers users) {
    Command join =
        new Command.JoinGroup(NAME, /* count= */ 1, "worker", WorkerOptions.DEFAULT, TTL, NONCE);
    return users.apply("alice", Result.GroupJoined.class, join).lease();
  }
}
