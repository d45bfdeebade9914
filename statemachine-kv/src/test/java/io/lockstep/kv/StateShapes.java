package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.put;

import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AccessCodec;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Label;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.RunInfo;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.command.ShardLimits;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.command.User;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.job.JobTable;
import io.lockstep.kv.tree.Acl;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Each kind of object at its smallest, its largest and its most wasteful size. */
final class StateShapes {
  /** One such character makes Java store a whole text with two bytes for each. */
  private static final String WIDE = "\u20ac";

  private static final long DAY = 86_400_000;

  /** Creates or overwrites the object with a number. */
  interface Writer {
    Result write(TestMachine cluster, int number);
  }

  record Shape(String name, int quotaMebibytes, Writer writer) {}

  private final List<Shape> all = new ArrayList<>();

  private StateShapes() {}

  static List<Shape> all() {
    StateShapes shapes = new StateShapes();
    shapes.addKeys();
    shapes.addZnodes();
    shapes.addGrants();
    shapes.addAccess();
    shapes.addOthers();
    return shapes.all;
  }

  static JobTable largestJobs(int count) {
    TestMachine cluster = TestMachine.newest();
    var failure = new RunResult(RunResult.Kind.FAILURE, "x".repeat(RunResult.DETAIL_MAX));
    RunInfo run = new RunInfo(false, DAY, text(0, 256), false, failure);
    for (int i = 0; i < count * Job.RUNS_MAX; i++) {
      Command claim = new Command.ClaimOnce(b(text(i % count, 1_020)), b(text(i, 255)), DAY, i);
      var claimed = (Result.PeriodClaimed) apply(cluster, claim, run);
      apply(cluster, new Command.LeaseRevoke(claimed.lease()), run);
    }
    return cluster.view().jobs();
  }

  private static Result apply(TestMachine cluster, Command command, RunInfo run) {
    Request request = new Request("anonymous", null, command, DAY, run);
    return cluster.entry(EntryKind.COMMAND, RequestCodec.encode(request)).result();
  }

  private void add(String name, IntFunction<Command> command) {
    add(name, 16, command);
  }

  private void add(String name, int quotaMebibytes, IntFunction<Command> command) {
    all.add(new Shape(name, quotaMebibytes, (cluster, i) -> cluster.apply(command.apply(i))));
  }

  private void addKeys() {
    add("small keys", i -> put(id(i), ""));
    add("long keys", i -> put(text(i, 8_192), ""));
    for (int bytes : List.of(256 << 10, 1_400_000, Limits.LARGE_VALUE_BYTES_MAX)) {
      add("values of " + bytes, 64, i -> put(id(i), "v".repeat(bytes)));
    }
    add(
        "keys with their own leases",
        i ->
            new Command.Put(
                b(id(i)),
                Bytes.EMPTY,
                "",
                new LeaseBinding.OwnTtl(DAY, 1),
                new KeyCondition.Always(),
                List.of(),
                false));
    add(
        "scattered keys in transactions",
        64,
        i -> {
          List<Operation> puts =
              IntStream.range(64 * i, 64 * i + 64)
                  .<Operation>mapToObj(key ->
                      new Operation.Put(b(id(key)), Bytes.EMPTY, "", new LeaseBinding.Detach()))
                  .toList();
          return new Command.Txn(new Transaction(List.of(), puts, null), List.of());
        });
    all.add(
        new Shape(
            "stored answers", 16, (cluster, i) -> cluster.submit(id(i), put("k", "")).result()));
  }

  private void addZnodes() {
    List<AclEntry> open = Acl.OPEN.entries();
    addZnodes("small znodes", 16, 10, 0, open);
    addZnodes("long paths", 16, TreeLimits.PATH_BYTES_MAX - 1, 0, open);
    for (int bytes : List.of(1 << 20, 2_200_000, TreeLimits.LARGE_DATA_BYTES_MAX)) {
      addZnodes("znodes of " + bytes, 128, 10, bytes, open);
    }
    addZnodes("ACLs of networks", 16, 10, 0, acl(i -> new Identity(Identity.IP, "10.0.0." + i)));
    addZnodes("ACLs of short names", 16, 10, 0, acl(i -> new Identity(Identity.SASL, id(i))));
    addZnodes(
        "ACLs of long names", 16, 10, 0, acl(i -> new Identity(Identity.SASL, text(i, 1_024))));
    add("sessions", _ -> TestSession.OPEN);
    for (int length : List.of(10, 8_000)) {
      all.add(
          new Shape(
              "ephemeral paths of " + length,
              16,
              (cluster, i) -> {
                if (i == 0) {
                  TestSession.open(cluster);
                }
                TestSession owner =
                    new TestSession(
                        cluster, cluster.view().tree().sessions().firstKey(), 1, List.of());
                WriteOutcome outcome =
                    owner.write(
                        TestSession.newNode("/" + text(i, length), TreeStep.Create.EPHEMERAL));
                return outcome instanceof WriteOutcome.Refused refused
                    ? new Failure.EditRefused(refused.error())
                    : new Result.Done();
              }));
    }
  }

  private static List<AclEntry> acl(IntFunction<Identity> named) {
    return IntStream.range(0, TreeLimits.ACL_ENTRIES_MAX)
        .mapToObj(i -> new AclEntry(AclEntry.ALL, i == 0 ? Identity.ANYONE : named.apply(i)))
        .toList();
  }

  private void addZnodes(String name, int quota, int pathBytes, int dataBytes, List<AclEntry> acl) {
    all.add(
        new Shape(
            name,
            quota,
            (cluster, i) -> {
              String path = "/" + text(i, pathBytes);
              TreeStep step =
                  cluster.view().tree().node(path) == null
                      ? new TreeStep.Create(
                          path, Bytes.wrap(new byte[dataBytes]), acl, TreeStep.Create.PERSISTENT)
                      : TestSession.setData(path, dataBytes);
              return inParts(
                  cluster,
                  new Command.EditNodes(path, "", List.of(), Long.MAX_VALUE, TreeWrite.of(step)));
            }));
  }

  private static Result inParts(TestMachine cluster, Command command) {
    Bytes whole = RequestCodec.encode(new Request("anonymous", null, command));
    int partBytes = 512 << 10;
    Result result = whole.length() <= partBytes ? cluster.apply(command) : null;
    for (int at = 0; whole.length() > partBytes && at < whole.length(); at += partBytes) {
      Command part =
          new Command.AddPart(
              1, whole.length(), at, whole.slice(at, Math.min(whole.length(), at + partBytes)));
      result =
          cluster
              .entry(
                  EntryKind.COMMAND, RequestCodec.encode(new Request(Principal.NODES, null, part)))
              .result();
    }
    return result;
  }

  private void addGrants() {
    add("leases", i -> new Command.LeaseGrant(DAY, i));
    add("leases of etcd", i -> new Command.NamedLeaseGrant(DAY, i + 1L));
    for (int length : List.of(10, 256)) {
      List<Label> labels =
          IntStream.range(10, 26).mapToObj(i -> new Label("l" + i, text(i, length))).toList();
      add("labels of " + length, i -> new Command.LeaseGrant(DAY, i, labels));
      String owner = text(0, length);
      LockRequest alone = LockRequest.of(LockMode.EXCLUSIVE, owner);
      add("locks of " + length, i -> acquire(LockKind.LOCK, text(i, 4 * length), alone));
      add(
          "waiters of " + length,
          i -> acquire(LockKind.LOCK, text(i / 100, 4 * length), alone.withWait(60_000)));
      add(
          "waiters for short names, owners of " + length,
          i -> acquire(LockKind.LOCK, text(i / 100, 64), alone.withWait(60_000)));
      add(
          "permits of " + length,
          i ->
              acquire(
                  LockKind.SEMAPHORE,
                  text(i / 100, 4 * length),
                  LockRequest.of(new Permits(1, 100), owner)));
      for (int repeats : List.of(1, 20)) {
        all.add(
            new Shape(
                "idle locks of " + length + " after cycles: " + repeats,
                4,
                (cluster, i) -> {
                  String name = text(i / repeats, 4 * length);
                  Result result = cluster.apply(acquire(LockKind.LOCK, name, alone));
                  return result instanceof Result.LockGranted granted
                      ? cluster.apply(TestMachine.release(name, granted.token()))
                      : result;
                }));
      }
    }
    LockRequest large =
        LockRequest.candidate("o", 0, Bytes.wrap(new byte[Limits.SMALL_VALUE_BYTES_MAX]));
    add("large elections", i -> acquire(LockKind.ELECTION, id(i), large));
  }

  private static Command acquire(LockKind kind, String name, LockRequest request) {
    return new Command.LockAcquire(
        List.of(new LockName(kind, b(name))),
        new LeaseSource.OwnLease(DAY),
        request,
        0,
        TestMachine.SERVER,
        false,
        7,
        false);
  }

  private void addAccess() {
    for (int length : List.of(10, User.NAME_BYTES_MAX)) {
      for (int count : List.of(0, User.ROLES_MAX)) {
        String size = " of " + length + " with roles: " + count;
        List<String> roles =
            IntStream.range(0, count).mapToObj(i -> text(i, length)).sorted().toList();
        addChanges("users" + size, 2, i -> new AccessChange.PutUser(text(i, length), roles, null));
        addChanges("tokens" + size, 4, i -> userOrToken(i, roles));
      }
      List<Permission> permissions =
          IntStream.range(0, Role.PERMISSIONS_MAX)
              .mapToObj(i -> new KeyRange(b(text(i, length)), b(text(i, length) + "z")))
              .map(names -> new Permission(ObjectKind.KEY, names, true, true, false))
              .toList();
      addChanges(
          "roles of " + length,
          4,
          i -> new AccessChange.PutRole(new Role(text(i, length), permissions)));
    }
  }

  private static AccessChange userOrToken(int number, List<String> roles) {
    String user = id(number / 20);
    return number % 20 == 0
        ? new AccessChange.PutUser(user, roles, null)
        : new AccessChange.AddToken(
            user,
            "%032x".formatted(number),
            text(number, AccessCodec.LABEL_BYTES_MAX),
            Bytes.wrap(new byte[AccessToken.HASH_BYTES]),
            roles,
            0);
  }

  private void addChanges(String name, int quotaMebibytes, IntFunction<AccessChange> change) {
    IntFunction<Request> request =
        i ->
            new Request(
                Principal.ADMINISTRATOR.text(), null, new Command.ChangeAccess(0, change.apply(i)));
    all.add(
        new Shape(
            name,
            quotaMebibytes,
            (cluster, i) ->
                cluster.entry(EntryKind.COMMAND, RequestCodec.encode(request.apply(i))).result()));
  }

  private void addOthers() {
    for (int length : List.of(10, 255)) {
      add("fences of " + length, i -> new Command.AdvanceFence(b(text(i, 4 * length)), 1));
      add("sequences of " + length, i -> new Command.ReserveIds(b(text(i, 4 * length)), 1, 1, 0));
      add(
          "worker ids of " + length,
          i -> new Command.LeaseWorkerId(b(text(i, 4 * length)), 16, DAY, 1, 1));
      add(
          "latches of " + length,
          i -> new Command.ArriveLatch(b(text(i, 4 * length)), 9, b(text(i, length))));
      add(
          "claims of " + length,
          i -> new Command.ClaimOnce(b(text(i, 4 * length)), b(text(i, length)), DAY, 1));
      int shards = length == 10 ? 1 : ShardLimits.COUNT_MAX;
      add(
          "groups of " + shards,
          i ->
              new Command.JoinGroup(
                  b(text(i, length)), shards, text(i, length), WorkerOptions.DEFAULT, DAY, 1));
    }
  }

  /** Consecutive numbers lie far apart in a map, so their changes share few of its nodes. */
  private static String id(int number) {
    return Integer.toUnsignedString(number * 0x9e3779b1, 36);
  }

  private static String text(int number, int bytes) {
    return id(number) + WIDE + "x".repeat(bytes - 3 - id(number).length());
  }
}
