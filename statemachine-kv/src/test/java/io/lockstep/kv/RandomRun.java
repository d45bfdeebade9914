package io.lockstep.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.EditNodes;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Command.RevertNodes;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.kv.model.KvModel;
import io.lockstep.kv.model.ModelComparison;
import io.lockstep.kv.model.ModelInitialState;
import io.lockstep.kv.random.AccessGenerator;
import io.lockstep.kv.random.CommandGenerator;
import io.lockstep.kv.random.MemberGenerator;
import io.lockstep.kv.random.Profile;
import io.lockstep.kv.random.SmallShardSteps;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.Topic;
import io.lockstep.kv.watch.WatchCursor;
import io.lockstep.kv.watch.WatchStep;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.Input;
import io.lockstep.raft.Membership;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.codec.MembershipCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;

/**
 * One random run that compares the state machine with the slow model and with a second replica. The
 * replica is sometimes restored from a snapshot. Any difference throws.
 */
final class RandomRun {
  private static final int ENTRIES = 2_000;

  /** The number of different points at which runs raise the level. One is the first entry. */
  private static final int LEVEL_STARTS = 5;

  final SplittableRandom random;
  final CommandGenerator generator;
  final SortedMap<String, Integer> resultCounts;
  final KvModel model = new KvModel();
  final ModelInitialState initialState = new ModelInitialState(model);
  final KvStateMachine machine;
  KvStateMachine replica;
  final MemberGenerator members;
  final AccessGenerator access;
  final Profile profile;
  final List<Entry> log = new ArrayList<>();
  final List<Watcher> watchers = new ArrayList<>();
  int topicCount;
  String lastRequest = "";

  /** The number of entries at the second level, in the runs that do not skip it. */
  private final long entriesAtSecondLevel;

  /** The index of the first entry that raises the level. */
  private final long raiseLevelAt;

  /** The level at which the run ends. */
  private final int lastLevel;

  /** The rules of the run without a planted bug. */
  private final SafetyRules correctRules;

  long index;
  long now;

  RandomRun(
      long seed, Profile profile, SafetyRules rules, SortedMap<String, Integer> resultCounts) {
    machine = new KvStateMachine(() -> {}, rules);
    replica = new KvStateMachine(() -> {}, rules);
    random = new SplittableRandom(~seed);
    if (rules instanceof SmallShardSteps) {
      correctRules = new SmallShardSteps();
      model.shards.stepSize = SmallShardSteps.SHARDS;
    } else {
      correctRules = new SafetyRules();
    }
    // Shards and the tree need the last level, so their runs reach it early.
    int upgradeEntries = profile.shards() || profile.tree() ? ENTRIES / 10 : ENTRIES;
    raiseLevelAt = 1 + seed % LEVEL_STARTS * upgradeEntries / LEVEL_STARTS;
    entriesAtSecondLevel = seed % 2 * upgradeEntries / 3;
    int fourthOrNewest = seed / 4 % 2 == 0 && !profile.tree() ? Level.FOURTH : Level.NEWEST;
    lastLevel =
        profile.shards() || profile.tree() || seed / 2 % 2 == 0 ? fourthOrNewest : Level.THIRD;
    generator = new CommandGenerator(seed, profile);
    if (profile.equals(Profile.CLIENTS)) {
      generator.withUndoInSteps();
    }
    if (lastLevel == Level.NEWEST) {
      generator.withEleventhLevel();
    }
    this.resultCounts = resultCounts;
    members = new MemberGenerator(new SplittableRandom(seed));
    access = new AccessGenerator(new SplittableRandom(seed));
    if (profile.tree()) {
      access.addTree();
    }
    if (profile.shards()) {
      access.addShards();
      if (lastLevel == Level.NEWEST) {
        generator.withHandOvers();
      }
    }
    this.profile = profile;
  }

  void play() {
    while (index < ENTRIES) {
      index++;
      now += generator.pauseMillis();
      step(entry());
    }
    model.latchesAndPeriods.ruleCounts.forEach(
        (rule, count) -> resultCounts.merge(rule.name(), count, Integer::sum));
    machine.publish();
    new ModelComparison(model, machine.view()).compareEvents(0);
    KvStateMachine replayed = new KvStateMachine(() -> {}, correctRules);
    log.forEach(replayed::apply);
    replayed.publish();
    assertEquals(machine.view().stateHash(), replayed.view().stateHash(), "replay from index 1");
    RandomRestore.check(machine, random.nextBoolean() ? 0 : random.nextLong(1L << 50), generator);
  }

  private Entry entryOfNode(Command command) {
    Request request = new Request("lockstep", null, command);
    lastRequest = request.toString();
    return new Entry(index, term(), now, EntryKind.COMMAND, RequestCodec.encode(request));
  }

  private Entry entry() {
    // Begin shortly before the last level, so that only a few requests are refused as too new.
    if (index + ENTRIES / 20 >= raiseLevelAt + entriesAtSecondLevel) {
      generator.withAllGuards();
    }
    boolean toLast = index == raiseLevelAt + entriesAtSecondLevel;
    if (toLast && lastLevel >= Level.TENTH) {
      access.addLoopback();
    }
    if (index == raiseLevelAt || toLast) {
      return entryOfNode(new RaiseLevel(toLast ? lastLevel : Level.SECOND));
    }
    // A raise drops the history, so it comes late, and leaves half of the runs unchanged.
    if (index == ENTRIES - 10) {
      return entryOfNode(new Command.RaiseRevision(model.revision() + random.nextInt(-19, 21)));
    }
    int kind = random.nextInt(50);
    if (kind == 0 || model.shards.nextStepMillis() <= now && random.nextInt(3) == 0) {
      lastRequest = "an empty entry";
      return new Entry(index, term(), now, EntryKind.EMPTY, Bytes.EMPTY);
    }
    if (kind == 2) {
      Membership membership = members.membership();
      lastRequest = membership.toString();
      return new Entry(
          index, term(), now, EntryKind.MEMBERSHIP, MembershipCodec.encode(membership));
    }
    Request request = withWallClock(request(kind));
    lastRequest = request.toString();
    byte[] payload = RequestCodec.encode(request).toArray();
    // The model of the tree knows only generated values. ContractTreeTest damages its requests.
    boolean hasNodes =
        request.command() instanceof Command.WriteTree
            || request.command() instanceof RevertNodes
            || request.command() instanceof EditNodes
            || request.command() instanceof Command.ImportNodes;
    // One bit gives the claim of an interval a longest hold, which the model lacks.
    boolean hasInterval =
        request.command() instanceof Command.ClaimOnce claim && claim.lengthMillis() > 0;
    if (kind == 1 && !hasNodes && !hasInterval) {
      // Keep the first byte (the format), because a replica stops at an unknown format.
      payload = RequestCodec.encode(request.proposedAt(0)).toArray();
      payload[random.nextInt(1, payload.length)] ^= (byte) (1 << random.nextInt(8));
      lastRequest = "damaged " + request;
    }
    return new Entry(index, term(), now, EntryKind.COMMAND, Bytes.wrap(payload));
  }

  private Request request(int kind) {
    if (kind == 3) {
      return new Request("lockstep", null, members.announcement());
    }
    return kind == 4 && profile.administration()
        ? access.next()
        : access.withToken(generator.next());
  }

  private long term() {
    return 1 + index / 97;
  }

  /**
   * Adds the leader's wall clock time to two out of three requests. The clocks of different leaders
   * disagree, and some are set back.
   */
  private Request withWallClock(Request request) {
    long wallMillis = 1_000_000 + now - index / 50 % 5 * 3_000;
    return index % 3 == 0 ? request : request.proposedAt(wallMillis);
  }

  private void step(Entry entry) {
    log.add(entry);
    long before = model.revision();
    AppliedResult expected = model.apply(entry);
    AppliedResult applied = machine.apply(entry);
    assertEquals(expected, applied, "result");
    generator.learn(applied);
    if (profile.shards()) {
      checkShards(before);
    }
    count(applied.result());
    if (lastRequest.contains("command=ConfirmWaiter")) {
      resultCounts.merge(
          "Confirmed" + applied.result().getClass().getSimpleName(), 1, Integer::sum);
    }
    assertEquals(expected, replica.apply(entry), "the replica's result");
    assertEquals(machine.nextDueMillis(), replica.nextDueMillis());
    if (random.nextInt(4) == 0) {
      machine.publish();
      new ModelComparison(model, machine.view()).compareSummary();
      new ModelComparison(model, machine.view()).compareEvents(before);
      watch();
    }
    if (entry.index() % 100 == 0) {
      compareAll();
    }
    if (random.nextInt(150) == 0) {
      restoreReplica();
    }
  }

  private void checkShards(long revisionBefore) {
    State state = ((KvSnapshot) machine.snapshot()).state();
    generator.observe(state.shards());
    long due = model.nextDueMillis();
    assertEquals(
        model.level >= Level.FOURTH && due < now ? Input.Applied.OVERDUE : due,
        machine.nextDueMillis(),
        "next entry");
    for (long revision = revisionBefore + 1; revision <= model.revision(); revision++) {
      for (Event event : model.history.at(revision).events()) {
        if (event instanceof Event.OfShard change) {
          resultCounts.merge(change.change().name(), 1, Integer::sum);
        }
      }
    }
    if (index % 10 == 0) {
      ShardConvergence.check(state, correctRules);
    }
  }

  /** Counts a result, and the results that it contains. */
  private void count(Result result) {
    resultCounts.merge(result.getClass().getSimpleName(), 1, Integer::sum);
    if (result instanceof Result.TxnDone done) {
      done.results().forEach(this::count);
    } else if (result instanceof Failure.OperationRefused refused) {
      count(refused.cause());
    } else if (result instanceof Result.Renewed renewed) {
      for (RenewalResult one : renewed.results()) {
        if (one instanceof RenewalResult.Refused refused) {
          count(refused.failure());
        } else if (one instanceof RenewalResult.Alive alive && alive.grants() != null) {
          resultCounts.merge("LostGrant", alive.grants().lost().grants().size(), Integer::sum);
        } else if (one instanceof RenewalResult.Polled polled) {
          resultCounts.merge("Polled" + polled.state().getClass().getSimpleName(), 1, Integer::sum);
        }
      }
    } else if (result instanceof Result.LockGranted granted && !granted.otherNames().isEmpty()
        || result instanceof Result.LockQueued queued && !queued.otherNames().isEmpty()) {
      resultCounts.merge("Together" + result.getClass().getSimpleName(), 1, Integer::sum);
    } else if (result instanceof Failure.SessionRefused refused) {
      resultCounts.merge(refused.reason().name(), 1, Integer::sum);
    } else if (result instanceof TreeResult.Written written) {
      for (WriteOutcome outcome : written.outcomes()) {
        String name = outcome instanceof WriteOutcome.Refused no ? no.error().name() : "Applied";
        resultCounts.merge(name, 1, Integer::sum);
      }
    } else if (result instanceof Failure.TxnTooLarge large) {
      resultCounts.merge(large.bound().name(), 1, Integer::sum);
    }
  }

  /** Restores the replica from a snapshot. Both must write equal snapshots. */
  private void restoreReplica() {
    List<Bytes> chunks = Chunks.of(machine);
    assertEquals(chunks, Chunks.of(replica), "snapshots of both");
    replica = Chunks.restored(chunks, correctRules);
    assertEquals(chunks, Chunks.of(replica), "the snapshot of the restored replica");
    compareAll();
    ModelComparison comparison = new ModelComparison(model, replica.view());
    comparison.compareState();
    comparison.comparePast(random, 3);
    comparison.compareEvents(0);
  }

  private void watch() {
    if (watchers.size() < 8) {
      long from = random.nextLong(0, machine.view().revision() + 10);
      watchers.add(new Watcher(selection(), from));
    }
    Watcher watcher = watchers.get(random.nextInt(watchers.size()));
    replica.publish();
    KvView view = random.nextBoolean() ? machine.view() : replica.view();
    watcher.watch(model, view, random.nextLong(1, 600));
    watchers.removeIf(one -> one.ended || random.nextInt(200) == 0);
  }

  private Selection selection() {
    return switch (random.nextInt(10)) {
      case 0 -> new Selection.OneKey(Bytes.utf8("a/0"));
      case 1 -> new Selection.KeyPrefix(Bytes.utf8("a/"));
      case 2 -> new Selection.KeyPrefix(Bytes.EMPTY);
      case 3, 4 -> new Selection.One(nextTopic(), Bytes.utf8("lock-1"));
      case 5, 6 -> new Selection.Prefix(nextTopic(), Bytes.utf8("lock-"));
      default -> new Selection.Prefix(nextTopic(), Bytes.EMPTY);
    };
  }

  private Topic nextTopic() {
    Topic[] all = Topic.values();
    return all[topicCount++ % all.length];
  }

  private void compareAll() {
    machine.publish();
    replica.publish();
    ModelComparison comparison = new ModelComparison(model, machine.view());
    comparison.compareState();
    comparison.comparePast(random, 3);
    initialState.compare(machine.view());
    assertEquals(machine.view().stateHash(), replica.view().stateHash(), "replicas");
    var owners = ((KvSnapshot) machine.snapshot()).state().access().leaseOwners();
    assertEquals(model.access.owners().size(), owners.size(), "owners of leases");
    model.access.owners().forEach((lease, user) -> assertEquals(user, owners.get(lease)));
  }

  /** A watch that continues with a new cursor in each step. */
  static final class Watcher {
    final Selection selection;
    long position;
    boolean ended;

    Watcher(Selection selection, long from) {
      this.selection = selection;
      position = from;
    }

    void watch(KvModel model, KvView view, long bytesMax) {
      WatchCursor cursor = new WatchCursor(selection, position);
      long compacted =
          selection.topic() == null ? model.history.compacted : model.history.grantsCompacted();
      switch (cursor.next(view.events(), bytesMax)) {
        case WatchStep.Gap(long oldest) -> {
          assertEquals(compacted + 1, oldest, "oldest revision");
          assertTrue(position < compacted, "a gap is reported only if revisions are missing");
          ended = true;
        }
        case WatchStep.Changes(List<WatchStep.Frame> frames, long through, boolean more) -> {
          assertTrue(position >= compacted, "missing revisions are reported as a gap");
          assertEquals(expected(model, through), frames, "frames");
          assertEquals(more, through < view.revision());
          position = through;
        }
      }
    }

    private List<WatchStep.Frame> expected(KvModel model, long through) {
      List<WatchStep.Frame> frames = new ArrayList<>();
      for (long revision = position + 1; revision <= through; revision++) {
        List<Event> events =
            model.history.at(revision).events().stream().filter(selection::selects).toList();
        if (!events.isEmpty()) {
          frames.add(new WatchStep.Frame(revision, model.history.at(revision).stamp(), events));
        }
      }
      return frames;
    }
  }
}
