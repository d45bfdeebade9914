package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.ResultCodec;
import io.lockstep.kv.random.CommandGenerator;
import io.lockstep.kv.random.MemberGenerator;
import io.lockstep.kv.random.Profile;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.codec.MembershipCodec;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Applies one random log to a replica of this version and to one of the last release, and fails if
 * their results, state hashes or snapshots differ.
 */
final class ReplicaPair {
  private static final int ENTRIES_PER_MEMBERSHIP = 50;
  private static final int ENTRIES_PER_HASH = 10;
  private static final int ENTRIES_PER_SNAPSHOT = 250;

  private final KvReplica present = new KvReplica();
  private final CommandGenerator commands;
  private final MemberGenerator members;
  private final String name;
  private final boolean hasShards;
  private Replica other;
  private long index;
  private long now;

  /** The random entries include all commands and guards of the level. */
  ReplicaPair(int level, long seed, Profile profile) {
    other = ReleasedReplicas.create();
    commands = new CommandGenerator(seed, profile);
    if (level >= Level.THIRD) {
      commands.withAllGuards();
    }
    if (level >= Level.FOURTH) {
      commands.withUndo();
    }
    if (level >= Level.FIFTH) {
      commands.withUndoInSteps().withHandOvers();
    }
    if (level >= Level.TENTH) {
      commands.withTenthLevel();
    }
    commands.withTreeUpToLevel(level);
    hasShards = profile.shards();
    members = new MemberGenerator(new SplittableRandom(seed));
    name = "seed " + seed + " of " + profile;
  }

  /** The state of the replica of this version. */
  KvView view() {
    return present.view();
  }

  void raise(int level) throws IOException {
    apply(new Request(Principal.NODES, null, new RaiseLevel(level)));
  }

  /** Applies a random entry. The function can change the request of a client. */
  Result applyRandom(UnaryOperator<Request> change) throws IOException {
    return switch ((int) (index % ENTRIES_PER_MEMBERSHIP)) {
      case 0 -> apply(new Request("lockstep", null, members.announcement()));
      case 1 ->
          apply(EntryKind.MEMBERSHIP, MembershipCodec.encode(members.membership()), "a membership");
      case 2 -> apply(EntryKind.EMPTY, Bytes.EMPTY, "an empty entry");
      default ->
          apply(change.apply(commands.next()).proposedAt(index % 3 == 0 ? 0 : 1_000_000 + now));
    };
  }

  Result apply(Request request) throws IOException {
    return apply(EntryKind.COMMAND, RequestCodec.encode(request), request);
  }

  /** Applies a request at the time of the previous entry. */
  Result applyAtOnce(Request request) throws IOException {
    return compare(EntryKind.COMMAND, RequestCodec.encode(request), request);
  }

  private Result apply(EntryKind kind, Bytes payload, Object content) throws IOException {
    now += commands.pauseMillis();
    return compare(kind, payload, content);
  }

  private Result compare(EntryKind kind, Bytes payload, Object content) throws IOException {
    index++;
    Supplier<String> at = () -> name + ", entry " + index + ": " + content;
    long term = 1 + index / 97;
    byte[] expected = other.apply(index, term, now, kind.name(), payload.toArray());
    byte[] result = present.apply(index, term, now, kind.name(), payload.toArray());
    AppliedResult applied = ResultCodec.decode(Bytes.wrap(result));
    if (!Arrays.equals(expected, result)) {
      assertEquals(ResultCodec.decode(Bytes.wrap(expected)).toString(), applied.toString(), at);
    }
    assertArrayEquals(expected, result, at);
    assertEquals(other.nextDueMillis(), present.nextDueMillis(), at);
    if (index % ENTRIES_PER_HASH == 0) {
      assertEquals(other.hash(), present.hash(), at);
    }
    if (index % ENTRIES_PER_SNAPSHOT == 0) {
      restoreOneFromTheOther(at);
    }
    commands.learn(applied);
    if (hasShards) {
      commands.observe(present.shards());
    }
    return applied.result();
  }

  /** The replicas take turns, so that a restored state is compared with one that was not. */
  private void restoreOneFromTheOther(Supplier<String> at) throws IOException {
    List<byte[]> ofOther = other.snapshot();
    List<byte[]> ofPresent = present.snapshot();
    assertArrayEquals(ofOther.toArray(), ofPresent.toArray(), at);
    if (index / ENTRIES_PER_SNAPSHOT % 2 == 0) {
      other.restore(ofPresent);
    } else {
      present.restore(ofOther);
    }
    assertEquals(other.hash(), present.hash(), at);
  }

  /** Replaces the other replica by one of this version that starts from its snapshot. */
  void upgradeOther() throws IOException {
    List<byte[]> snapshot = other.snapshot();
    other = new KvReplica();
    other.restore(snapshot);
  }
}
