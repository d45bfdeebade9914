package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.apply.Needs;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.ChangeAccess;
import io.lockstep.kv.command.Failure.Forbidden;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.kv.random.CommandGenerator;
import io.lockstep.kv.random.Profile;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Selection;
import io.lockstep.raft.EntryKind;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Contract (Permissions): runs a client's random requests in two clusters that differ only in data
 * that the client may not read. The client must get the same results, lists, leases and events in
 * both.
 */
class HiddenDataTest {
  private static final String GUEST = "guest";
  private static final int SEEDS = 40;
  private static final int SEEDS_WITH_SHARDS = 8;
  private static final int STEPS = 500;

  private final TestMachine one = TestMachine.newest();
  private final TestMachine other = TestMachine.newest();
  private final SplittableRandom random = new SplittableRandom(1);
  private int allowed;

  @Test
  void clientSeesNoDifferenceInDataThatItMayNotRead() {
    for (long seed = 1; seed <= SEEDS + SEEDS_WITH_SHARDS; seed++) {
      HiddenDataTest run = new HiddenDataTest();
      Profile profile = seed <= SEEDS ? Profile.CLIENTS : Profile.CLIENTS.withShards();
      try {
        run.play(new CommandGenerator(seed, profile).withAllGuards().withUndo());
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
      assertTrue(run.allowed > STEPS / 20, "some requests are allowed: " + run.allowed);
    }
  }

  private void play(CommandGenerator requests) {
    permit();
    joinHiddenGroup(one, 1);
    joinHiddenGroup(other, 9);
    for (int i = 0; i < STEPS; i++) {
      long pause = random.nextInt(500);
      one.after(pause);
      other.after(pause);
      if (random.nextInt(3) == 0) {
        writeHidden(i);
      }
      Request next = requests.next();
      Request request = new Request(GUEST, next.key(), next.command());
      AppliedResult applied = apply(one, request);
      assertEquals(applied, apply(other, request), request::toString);
      requests.learn(applied);
      requests.observe(one.view().shards());
      allowed += applied.result() instanceof Forbidden ? 0 : 1;
      assertEquals(visible(one), visible(other), request::toString);
    }
  }

  private static AppliedResult apply(TestMachine cluster, Request request) {
    return cluster.entry(EntryKind.COMMAND, RequestCodec.encode(request));
  }

  private static Result applyAsNode(TestMachine cluster, Command command) {
    return apply(cluster, new Request(Principal.NODES, null, command)).result();
  }

  /**
   * The client may read and write a/b/, write keys that start with c, and use two locks and a
   * group.
   */
  private void permit() {
    List<Permission> permissions =
        List.of(
            new Permission(ObjectKind.KEY, KeyRange.prefix(b("a/b/")), true, true, false),
            new Permission(ObjectKind.KEY, KeyRange.prefix(b("c")), false, true, false),
            new Permission(ObjectKind.LOCK, KeyRange.of(b("lock-0")), true, true, false),
            new Permission(ObjectKind.LOCK, KeyRange.of(b("lock-1")), true, true, false),
            new Permission(ObjectKind.SHARD, KeyRange.of(b("a/1")), true, true, true),
            new Permission(ObjectKind.LEASE, Permission.ALL_NAMES, true, true, false));
    for (TestMachine cluster : List.of(one, other)) {
      change(cluster, new AccessChange.PutRole(new Role("r", permissions)));
      change(cluster, new AccessChange.PutUser(GUEST, List.of("r"), null));
      change(cluster, new AccessChange.SetMode(AuthMode.ENFORCE));
    }
  }

  private static void change(TestMachine cluster, AccessChange change) {
    assertTrue(applyAsNode(cluster, new ChangeAccess(0, change)) instanceof Result.AccessChanged);
  }

  /** The shard a/1 of this group has the same name as the client's group. */
  private static void joinHiddenGroup(TestMachine cluster, int count) {
    Command join =
        new Command.JoinGroup(b("a"), count, "w" + count, WorkerOptions.DEFAULT, 3_600_000, 1);
    assertInstanceOf(Result.GroupJoined.class, applyAsNode(cluster, join));
  }

  /** Writes different keys, different values of one key, or takes different locks. */
  private void writeHidden(int step) {
    int number = random.nextInt(6);
    switch (random.nextInt(3)) {
      case 0 -> {
        applyAsNode(one, TestMachine.put("a/" + number, "value 1"));
        applyAsNode(other, TestMachine.put("a/" + (number + 1), "value 2"));
      }
      case 1 -> {
        applyAsNode(one, TestMachine.put("c" + number, "value 1"));
        applyAsNode(other, TestMachine.put("c" + number, "value 2"));
      }
      default -> {
        applyAsNode(one, TestMachine.acquireOwn("hidden 1 " + step, 5_000, 0));
        applyAsNode(other, TestMachine.acquireOwn("hidden 2 " + step, 5_000, 0));
      }
    }
  }

  /** Returns all that the client can read: keys, leases with their attachments, and events. */
  private static List<Object> visible(TestMachine cluster) {
    KvView view = cluster.view();
    Authorization guest = view.authorization(GUEST);
    List<Object> seen = new ArrayList<>();
    List<KeyRecord> keys =
        view.range(b("a/b/"), null, Integer.MAX_VALUE, Long.MAX_VALUE, view.revision()).items();
    seen.add(keys);
    seen.add(view.leases(null, labels -> true, 1_000, 1_000, guest).items());
    view.leases(null, labels -> true, 1_000, 1_000, guest)
        .items()
        .forEach(lease -> seen.add(view.lease(lease.id(), 1_000, guest)));
    seen.add(view.lock(LockName.lock(b("lock-0")), 10));
    for (Event event : cluster.events(view.revision())) {
      if (event instanceof Event.OfKey change
          && guest.allows(Needs.of(new Selection.OneKey(change.key())))) {
        seen.add(event);
      }
    }
    return seen;
  }
}
