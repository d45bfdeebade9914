package io.lockstep.kv.random;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Bounds;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.Add;
import io.lockstep.kv.command.Command.Compact;
import io.lockstep.kv.command.Command.Delete;
import io.lockstep.kv.command.Command.DeletePrefix;
import io.lockstep.kv.command.Command.FirstQuota;
import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.NamedLeaseGrant;
import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Command.ServerAlive;
import io.lockstep.kv.command.Command.ServerGone;
import io.lockstep.kv.command.Command.SetLimits;
import io.lockstep.kv.command.Command.Txn;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.Label;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.PeriodClaimed;
import io.lockstep.kv.command.Result.TtlKeyPut;
import io.lockstep.kv.command.Result.WorkerLeased;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.shard.ShardTable;
import io.lockstep.kv.tree.Session;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Generates random requests from a seed. It learns from results, so that later requests name
 * leases, tokens, tickets and revisions that exist or existed. The same seed and the same results
 * give the same requests.
 */
public final class CommandGenerator {
  private final SplittableRandom random;
  private final Profile profile;
  private final Remembered<LeaseId> leases;
  private final Remembered<Long> revisions;
  private final Remembered<Request> keyedRequests;
  private final TxnGenerator txns;
  private final CounterGenerator counters;
  private final IdGenerator ids;
  private final LockGenerator locks;
  private final ShardGenerator shards;
  private final TreeGenerator tree;
  private final GuardGenerator guardsOfAllKinds;
  private boolean allGuards;
  private boolean undoes;
  private boolean tenthLevel;
  private boolean undoesInSteps;
  private long requestCount;

  public CommandGenerator(long seed, Profile profile) {
    random = new SplittableRandom(seed);
    this.profile = profile;
    counters = new CounterGenerator(seed);
    ids = new IdGenerator(random);
    leases = new Remembered<>(random);
    revisions = new Remembered<>(random);
    keyedRequests = new Remembered<>(random);
    locks = new LockGenerator(random, profile, new LockNames());
    shards = new ShardGenerator(random, new LockNames());
    tree = new TreeGenerator(random);
    txns = new TxnGenerator(random, new Names());
    guardsOfAllKinds = new GuardGenerator(new SplittableRandom(~seed));
    revisions.add(1L);
  }

  /** Adds the guards and commands of the third level, which earlier releases cannot read. */
  public CommandGenerator withAllGuards() {
    allGuards = true;
    return this;
  }

  /**
   * Returns a new request, a retry of a request with an idempotency key, or a different request
   * that reuses such a key.
   */
  public Request next() {
    requestCount++;
    if (profile.tree() && random.nextBoolean()) {
      return new Request(random.nextBoolean() ? "anonymous" : "somebody", null, tree.next());
    }
    if (!keyedRequests.isEmpty() && random.nextInt(100) < profile.keyedPercent() / 2) {
      Request before = keyedRequests.any();
      RequestKey key = before.key();
      if (key != null && random.nextInt(6) == 0) {
        Bytes other = Bytes.utf8("another " + requestCount);
        return new Request(
            before.principal(), new RequestKey(key.scope(), key.text(), other), command());
      }
      return before;
    }
    Command command = command();
    if (random.nextInt(100) >= profile.keyedPercent()) {
      return new Request("anonymous", null, command);
    }
    Bytes text = Bytes.utf8(keyText());
    RequestKey key = new RequestKey("scope-" + random.nextInt(2), text, fingerprint());
    Request request = new Request("somebody", key, command);
    keyedRequests.add(request);
    return request;
  }

  /** Every third key belongs to a session. The numbers of a session mostly rise. */
  private String keyText() {
    return requestCount % 3 == 0
        ? "lockstep-session:" + requestCount % 4 + ":" + (requestCount + requestCount * 7 % 23)
        : "request-" + (requestCount % 1_009);
  }

  /** Remembers the grants of shards, which no result contains. */
  public void observe(ShardTable table) {
    shards.observe(table);
  }

  /** Remembers the leases, tokens and other values in a result, for use in later requests. */
  public void learn(AppliedResult applied) {
    learn(applied.result());
    locks.learn(applied);
    ids.learn(applied.result());
    tree.learn(applied.result());
    tree.learn(applied.revision());
    guardsOfAllKinds.learn(applied.result());
    if (revisions.all().getLast() != applied.revision()) {
      revisions.add(applied.revision());
    }
  }

  private void learn(Result result) {
    switch (result) {
      case TreeResult.Connected open -> leases.add(Session.leaseOf(open.session()));
      case Result.GroupJoined joined -> leases.add(joined.lease());
      case LeaseGranted granted -> leases.add(granted.lease());
      case WorkerLeased worker -> leases.add(worker.lease());
      case PeriodClaimed claimed -> leases.add(claimed.lease());
      case LockGranted granted -> {
        if (random.nextInt(4) == 0) {
          leases.add(granted.lease());
        }
      }
      case KeyPut put -> revisions.add(put.meta().modRevision());
      case TtlKeyPut put -> {
        if (random.nextInt(3) == 0) {
          leases.add(put.meta().lease());
        }
      }
      default -> {}
    }
  }

  /**
   * The cluster time until the next entry: mostly milliseconds, sometimes seconds, rarely hours.
   */
  public long pauseMillis() {
    int kind = random.nextInt(2_000);
    if (kind < 1_800) {
      return random.nextInt(0, 40);
    }
    if (kind < 1_980) {
      return random.nextInt(0, 900);
    }
    return kind < 1_999 ? random.nextInt(0, 8_000) : random.nextInt(0, 40_000_000);
  }

  private boolean choosesShards() {
    return profile.shards() && random.nextBoolean();
  }

  private Command command() {
    return choosesShards() ? shards.next() : counters.vary(otherCommand());
  }

  private Command otherCommand() {
    int kind = random.nextInt(profile.administration() ? 104 : 100);
    if (kind < 16) {
      return put();
    }
    if (kind < 19) {
      return new Add(
          counter(), txns.delta(), condition(), guards(), random.nextBoolean(), bounds());
    }
    if (kind < 26) {
      return new Txn(txns.next(0), guards());
    }
    if (kind < 34) {
      return allGuards && kind >= 32
          ? revert()
          : new Delete(key(), condition(), guards(), random.nextBoolean());
    }
    if (kind < 37) {
      return new DeletePrefix(prefix(), random.nextInt(4), guards());
    }
    if (kind < 45) {
      return random.nextInt(4) == 0
          ? new NamedLeaseGrant(ttl(), random.nextInt(-1, 6))
          : new LeaseGrant(ttl(), random.nextLong(), labels());
    }
    if (kind < 55) {
      return allGuards && random.nextInt(8) == 0 ? locks.moveEnd(ttl()) : renew();
    }
    if (tenthLevel && random.nextInt(7) == 0) { // Few runs reach this level, so the share is large.
      return ids.ofTenthLevel(invalid());
    }
    if (kind < 58) {
      return new LeaseRevoke(lease());
    }
    if (kind < 78) {
      return random.nextInt(4) == 0 ? locks.confirm() : locks.acquire();
    }
    if (kind < 79) {
      return locks.force();
    }
    if (kind < 86) {
      return locks.release();
    }
    if (kind < 88) {
      return locks.electionCommand();
    }
    if (kind < 93) {
      return locks.cancel();
    }
    if (kind < 97) {
      return ids.next(invalid());
    }
    if (kind < 100) {
      return kind == 97 && random.nextInt(3) == 0
          ? new ServerGone(server())
          : new ServerAlive(server());
    }
    return administration(kind);
  }

  private Command administration(int kind) {
    return switch (kind) {
      case 100, 101, 102 -> {
        long revision = revisions.any() + random.nextInt(3);
        yield allGuards && kind == 102 ? new Command.EtcdCompact(revision) : new Compact(revision);
      }
      default ->
          switch (random.nextInt(9)) {
            case 0, 1 -> new SetLimits(Limits.DEFAULT);
            case 2, 3, 4 -> new SetLimits(Profile.narrow(random));
            case 5 -> {
              int bytes = random.nextInt(400_000, 4_000_000);
              yield allGuards && bytes % 3 == 0
                  ? new Command.SetLeaderZone("z".repeat(bytes % 4))
                  : new FirstQuota(bytes);
            }
            default -> new SetLimits(someLimits());
          };
    };
  }

  /** Picks a few limits, each with a low or a default value. They may contradict each other. */
  private SortedMap<Limit, Long> someLimits() {
    SortedMap<Limit, Long> some = new TreeMap<>();
    Limits narrow = Profile.narrow(random);
    for (Limit limit : Limit.values()) {
      if (random.nextInt(5) == 0) {
        some.put(limit, limit.of(random.nextBoolean() ? narrow : Limits.DEFAULT));
      }
    }
    return some;
  }

  /** Replaces a third of the reverts with undos, which need the fourth level. */
  public CommandGenerator withUndo() {
    undoes = true;
    return this;
  }

  /** Adds giving back, draining and delays of shards, which need the fifth level. */
  public CommandGenerator withHandOvers() {
    shards.addFifthLevel();
    return this;
  }

  /** Adds the commands and options of the tenth level. */
  public CommandGenerator withTenthLevel() {
    shards.addTenthLevel();
    locks.addTenthLevel();
    tenthLevel = true;
    counters.addTenthLevel();
    return this;
  }

  /** Adds the commands and options of the tenth level, and those for ids of the eleventh. */
  public CommandGenerator withEleventhLevel() {
    ids.addEleventhLevel();
    return withTenthLevel();
  }

  /** Makes half of the undos steps, which need the fifth level. */
  public CommandGenerator withUndoInSteps() {
    undoesInSteps = true;
    return withUndo();
  }

  /** A revert that mostly follows its preview at once. */
  private Command revert() {
    long preview = random.nextInt(4) == 0 ? revisions.any() : revisions.all().getLast();
    long back = random.nextBoolean() ? 0 : random.nextInt(100);
    Bytes some = prefix();
    if (undoes && requestCount % 3 == 0) {
      int from = undoesInSteps && requestCount % 2 == 0 ? (int) (back % 5 / 3) : Command.Undo.WHOLE;
      return new Command.Undo(Math.max(0, preview - back % 4), from);
    }
    // A revert of all keys often exceeds a lowered limit.
    Bytes prefix = requestCount % 2 == 0 ? Bytes.EMPTY : some;
    return new Command.Revert(prefix, Math.max(0, revisions.any() - back), preview);
  }

  private Put put() {
    return new Put(key(), value(), type(), binding(), condition(), guards(), random.nextBoolean());
  }

  private String type() {
    return random.nextInt(3) == 0 ? "application/json" : "text/plain";
  }

  private LeaseBinding binding() {
    LeaseBinding lease =
        switch (random.nextInt(7)) {
          case 0, 1 -> new LeaseBinding.Detach();
          case 2 -> new LeaseBinding.KeepLease();
          case 3 -> new LeaseBinding.OwnTtl(ttl(), random.nextLong());
          default -> new LeaseBinding.Attach(lease());
        };
    return leases.isEmpty() && lease instanceof LeaseBinding.Attach
        ? new LeaseBinding.Detach()
        : lease;
  }

  private List<Label> labels() {
    List<Label> labels = new ArrayList<>();
    for (String name : List.of("host", "role", "zone")) {
      if (random.nextInt(4) == 0) {
        labels.add(new Label(name, "v" + random.nextInt(3)));
      }
    }
    return labels;
  }

  /** A key, which mostly contains a counter. */
  private Bytes counter() {
    return random.nextInt(3) == 0 ? key() : Bytes.utf8("c/counter-" + random.nextInt(3));
  }

  private Bounds bounds() {
    return allGuards && requestCount % 3 == 0 ? new Bounds(0, requestCount % 20) : Bounds.NONE;
  }

  private Bytes value() {
    if (random.nextInt(5) == 0) {
      return Bytes.utf8(Long.toString(random.nextInt(-20, 20)));
    }
    byte[] value = new byte[random.nextInt(invalid() ? 200 : 24)];
    for (int i = 0; i < value.length; i++) {
      value[i] = (byte) random.nextInt(256);
    }
    return Bytes.wrap(value);
  }

  private KeyCondition condition() {
    return switch (random.nextInt(12)) {
      case 0 -> new KeyCondition.Absent();
      case 1 -> new KeyCondition.Present();
      case 2, 3 -> new KeyCondition.RevisionIs(revisions.any());
      default -> new KeyCondition.Always();
    };
  }

  private List<LockGuard> guards() {
    List<LockGuard> guards = new ArrayList<>();
    LockGranted grant = locks.recentGrant();
    while (grant != null && random.nextInt(4) == 0 && guards.size() < 3) {
      guards.add(new LockGuard(grant.name().text(), grant.token() + (invalid() ? 1 : 0)));
      grant = locks.recentGrant();
    }
    // Most guards fail, so add no guard to the other writes once there are grants.
    if (allGuards && (grant == null || !guards.isEmpty()) && guardsOfAllKinds.oneIn(3)) {
      guards.addFirst(guardsOfAllKinds.next());
    }
    if (choosesShards()) {
      guards.add(shards.guard());
    }
    return guards;
  }

  private Renew renew() {
    List<Renewal> renewals = new ArrayList<>();
    int count = random.nextInt(1, 4);
    for (int i = 0; i < count; i++) {
      if (random.nextInt(4) == 0) {
        renewals.add(new Renewal.OfKey(key()));
        continue;
      }
      LockQueued queued = locks.recentQueued();
      if (queued != null && random.nextInt(3) == 0) {
        LockName name = invalid() ? LockName.lock(lock()) : queued.name();
        renewals.add(new Renewal.OfTicket(name, queued.ticket()));
        continue;
      }
      LockGranted grant = random.nextBoolean() ? locks.recentGrant() : null;
      renewals.add(
          grant == null
              ? new Renewal.OfLease(lease())
              : new Renewal.OfGrant(grant.name(), claimOf(grant)));
    }
    return new Renew(renewals, random.nextInt(4) == 0 ? guards() : List.of());
  }

  private static GrantReference claimOf(LockGranted grant) {
    return grant.token() % 2 == 0 ? new ByToken(grant.token()) : new ByLease(grant.lease());
  }

  /** Lets transactions use the same keys and values as other requests. */
  private final class Names implements TxnGenerator.Names {
    @Override
    public Bytes key() {
      return random.nextInt(4) == 0 ? counter() : CommandGenerator.this.key();
    }

    @Override
    public Bytes prefix() {
      return CommandGenerator.this.prefix();
    }

    @Override
    public Operation.Put put() {
      return new Operation.Put(key(), value(), type(), binding());
    }

    @Override
    public Operation.Rewrite rewrite() {
      return new Operation.Rewrite(
          key(), random.nextBoolean() ? null : new Operation.Content(value(), type()), binding());
    }

    @Override
    public Bytes value() {
      return CommandGenerator.this.value();
    }

    @Override
    public Bounds bounds() {
      return CommandGenerator.this.bounds();
    }

    @Override
    public long revision() {
      return random.nextInt(4) == 0 ? 0 : revisions.any();
    }

    @Override
    public LeaseId lease() {
      return CommandGenerator.this.lease();
    }

    @Override
    public LockGuard guard() {
      if (choosesShards()) {
        return shards.guard();
      }
      if (allGuards && guardsOfAllKinds.oneIn(2)) {
        return guardsOfAllKinds.next();
      }
      LockGranted grant = locks.recentGrant();
      return grant == null
          ? new LockGuard(lock(), 1)
          : new LockGuard(grant.name().text(), grant.token());
    }
  }

  /** Lets requests for locks and shards use the same names and values as other requests. */
  private final class LockNames implements LockGenerator.Names {
    @Override
    public boolean invalid() {
      return CommandGenerator.this.invalid();
    }

    @Override
    public boolean hasLeases() {
      return !leases.isEmpty();
    }

    @Override
    public LeaseId lease() {
      return CommandGenerator.this.lease();
    }

    @Override
    public Bytes lock() {
      return CommandGenerator.this.lock();
    }

    @Override
    public Bytes value() {
      return CommandGenerator.this.value();
    }

    @Override
    public long ttl() {
      return CommandGenerator.this.ttl();
    }

    @Override
    public Server server() {
      return CommandGenerator.this.server();
    }
  }

  private LeaseId lease() {
    if (leases.isEmpty() || invalid()) {
      return new LeaseId(random.nextInt((int) requestCount + 2), random.nextInt(3));
    }
    LeaseId lease = leases.recent();
    LockQueued queued = locks.recentQueued();
    if (queued != null && random.nextInt(30) == 0) {
      return new LeaseId(queued.ticket().index(), queued.ticket().nonce());
    }
    return lease;
  }

  private long ttl() {
    return invalid() ? random.nextLong(0, 100_000_000) : random.nextInt(1_000, 6_000);
  }

  private Bytes key() {
    if (invalid()) {
      return Bytes.wrap(new byte[random.nextBoolean() ? 0 : random.nextInt(1_023, 1_027)]);
    }
    int number = random.nextInt(profile.keys());
    return Bytes.utf8((number % 3 == 0 ? "a/" : number % 3 == 1 ? "a/b/" : "c") + number);
  }

  private Bytes prefix() {
    return Bytes.utf8(
        switch (random.nextInt(8)) {
          case 0 -> "";
          case 1, 2 -> "a/";
          case 3, 4 -> "a/b/";
          case 5 -> "c1";
          default -> "none";
        });
  }

  private Bytes lock() {
    return invalid()
        ? Bytes.wrap(new byte[random.nextBoolean() ? 0 : random.nextInt(1_024, 1_027)])
        : Bytes.utf8("lock-" + random.nextInt(profile.locks()));
  }

  private Server server() {
    int node = random.nextInt(profile.nodes());
    return new Server(new NodeId("n" + node), 1 + random.nextInt(2));
  }

  private Bytes fingerprint() {
    return Bytes.wrap(Long.toHexString(random.nextLong()).getBytes(StandardCharsets.US_ASCII));
  }

  private boolean invalid() {
    return random.nextInt(100) < profile.invalidPercent();
  }

  /** Leaves out the commands of the tree that need a higher level. */
  public void withTreeUpToLevel(int level) {
    tree.upToLevel(level);
  }
}
