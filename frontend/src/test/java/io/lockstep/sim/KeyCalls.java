package io.lockstep.sim;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Compare;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Operand;
import io.lockstep.kv.command.Operator;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Transaction;
import io.lockstep.linearizability.Operation;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Condition;
import io.lockstep.linearizability.VersionedModel.Response;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.sim.Chance;
import io.lockstep.service.SubmissionResult;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads and writes keys for a client, and remembers their revisions. */
final class KeyCalls {
  private static final long MILLI = 1_000_000;
  private static final int KEYS = 4;
  private static final long STALENESS_MILLIS_MAX = 1_500;

  /**
   * The number of calls in the history of one key. After that, the clients move on to the next key.
   */
  private static final int CALLS_PER_KEY = 150;

  private final SystemWorkload workload;
  private final Chance chance;
  private final ClientCalls calls;
  private final String name;
  private final ClientTurns turns;
  private final Map<String, Long> revisions = new TreeMap<>();
  private @Nullable KeyRecord lastRead;

  KeyCalls(SystemWorkload workload, ClientCalls calls, String name, ClientTurns turns) {
    this.workload = workload;
    this.chance = workload.chance();
    this.calls = calls;
    this.name = name;
    this.turns = turns;
  }

  private long now() {
    return workload.simulation().now();
  }

  /** No key is the prefix of another. */
  private String key() {
    return "k" + chance.below(KEYS) + "." + workload.operations() / (CALLS_PER_KEY * KEYS) + ".";
  }

  void get() {
    if (chance.oneIn(4)) {
      getStale();
      return;
    }
    String key = key();
    long turn = turns.current();
    long invoked = now();
    calls.<KeyRecord>read(
        view -> view.get(Bytes.utf8(key)),
        (fresh, found) -> {
          if (fresh && turns.isCurrent(turn)) {
            workload
                .history()
                .read(Operation.answered(name, new Call.Get(key), response(found), invoked, now()));
            revisions.put(key, found == null ? 0 : found.meta().modRevision());
            lastRead = found;
          }
          turns.end(turn, fresh);
        });
  }

  /**
   * Reads with {@code max_staleness}. The result must be valid for a linearizable read that began
   * when the node was last confirmed to be current.
   */
  private void getStale() {
    String key = key();
    long turn = turns.current();
    calls.readStale(
        STALENESS_MILLIS_MAX,
        view -> view.get(Bytes.utf8(key)),
        (currentAt, found) -> {
          boolean fresh = currentAt >= 0;
          if (fresh && turns.isCurrent(turn)) {
            workload
                .history()
                .read(
                    Operation.answered(
                        name + " nearby", new Call.Get(key), response(found), currentAt, now()));
          }
          turns.end(turn, fresh);
        });
  }

  private static Response response(@Nullable KeyRecord found) {
    return found == null
        ? new Response.Missing()
        : new Response.Found(
            found.value().utf8(), found.meta().modRevision(), found.meta().version());
  }

  void put(boolean keyed) {
    String key = key();
    String value = name + "-" + turns.nextNumber();
    long known = revisions.getOrDefault(key, -1L);
    boolean conditional = known >= 0 && chance.oneIn(2);
    KeyCondition condition =
        !conditional
            ? new KeyCondition.Always()
            : known == 0 ? new KeyCondition.Absent() : new KeyCondition.RevisionIs(known);
    Condition modelled =
        !conditional
            ? new Condition.Always()
            : known == 0 ? new Condition.Absent() : new Condition.RevisionIs(known);
    Mutation mutation = new Mutation(name, new Call.Put(key, value, modelled), value, true, now());
    Command command =
        condition instanceof KeyCondition.RevisionIs(long revision) && chance.oneIn(2)
            ? putIfStill(key, value, revision)
            : put(key, value, new LeaseBinding.Detach(), condition, List.of());
    mutate(mutation, command, keyed ? requestKey(value) : null);
  }

  /**
   * Returns a compare-and-set as a transaction, which reads the key if the revision has changed.
   */
  private static Command putIfStill(String key, String value, long revision) {
    KeyRange range = KeyRange.of(Bytes.utf8(key));
    Compare unchanged = new Compare.Keys(range, new Operand.ModRevision(revision), Operator.EQUAL);
    io.lockstep.kv.command.Operation put =
        new io.lockstep.kv.command.Operation.Put(
            Bytes.utf8(key), Bytes.utf8(value), "text/plain", new LeaseBinding.Detach());
    Transaction transaction =
        new Transaction(
            List.of(unchanged),
            List.of(put),
            List.of(new io.lockstep.kv.command.Operation.Get(range, 1, false)));
    return new Command.Txn(transaction, List.of());
  }

  private static Response responseOfTransaction(Result.TxnDone done) {
    return switch (done.results().getFirst()) {
      case Result.KeyPut put -> new Response.Written(put.meta().modRevision());
      case Result.RecordsFound found ->
          new Response.Refused(
              found.records().isEmpty() ? 0 : found.records().getFirst().meta().modRevision());
      default -> throw new IllegalStateException("the transaction has no such step: " + done);
    };
  }

  RequestKey requestKey(String text) {
    return new RequestKey(name, Bytes.utf8(text), Bytes.utf8("f" + text));
  }

  /** Returns the response to a plain write; null if the state machine refused it. */
  static @Nullable Response written(SubmissionResult.Done done) {
    return done.applied().result() instanceof Result.KeyPut put
        ? new Response.Written(put.meta().modRevision())
        : null;
  }

  static Command put(
      String key,
      String value,
      LeaseBinding binding,
      KeyCondition condition,
      List<LockGuard> guards) {
    return new Command.Put(
        Bytes.utf8(key), Bytes.utf8(value), "text/plain", binding, condition, guards, false);
  }

  /** Reverts a key to the revision before its creation, which is a conditional delete. */
  private void revertCreation(KeyRecord read) {
    long seen = read.meta().modRevision();
    Call call = new Call.Delete(read.key().utf8(), new Condition.RevisionIs(seen));
    mutate(
        new Mutation(name, call, null, true, now()),
        new Command.Revert(read.key(), read.meta().createRevision() - 1, seen),
        chance.oneIn(2) ? requestKey("r" + turns.nextNumber()) : null);
  }

  void delete() {
    if (lastRead != null && chance.oneIn(2)) {
      revertCreation(lastRead);
      return;
    }
    String key = key();
    Mutation mutation =
        new Mutation(name, new Call.Delete(key, new Condition.Always()), null, true, now());
    Command command =
        new Command.Delete(Bytes.utf8(key), new KeyCondition.Always(), List.of(), false);
    mutate(mutation, command, chance.oneIn(4) ? requestKey("d" + turns.nextNumber()) : null);
  }

  void mutate(Mutation mutation, Command command, @Nullable RequestKey key) {
    workload.history().add(mutation);
    long turn = turns.current();
    attempt(mutation, command, key, turn);
    if (key != null && chance.oneIn(2)) {
      // Repeat the request through another node while the first attempt is in progress, or soon
      // after.
      workload
          .simulation()
          .after(chance.delay(4 * MILLI), () -> retry(mutation, command, key, turn));
    }
  }

  private void retry(Mutation mutation, Command command, RequestKey key, long turn) {
    if (mutation.attempts < 4 && !workload.isStopped()) {
      calls.otherNode();
      attempt(mutation, command, key, turn);
    }
  }

  private void attempt(Mutation mutation, Command command, @Nullable RequestKey key, long turn) {
    mutation.attempts++;
    calls.submit(
        key,
        command,
        result -> {
          switch (result) {
            case SubmissionResult.Done done -> {
              completed(mutation, done);
              turns.end(turn, true);
            }
            case SubmissionResult.NotApplied refused -> {
              mutation.refused();
              retryOrEnd(mutation, command, key, turn);
            }
            case SubmissionResult.Unknown unknown -> retryOrEnd(mutation, command, key, turn);
            case SubmissionResult.WaitTimedOut passed -> unexpected(command, passed);
          }
        });
  }

  private void retryOrEnd(Mutation mutation, Command command, @Nullable RequestKey key, long turn) {
    if (key != null && turns.isCurrent(turn) && mutation.attempts < 4 && !workload.isStopped()) {
      retry(mutation, command, key, turn);
    } else {
      turns.end(turn, false);
    }
  }

  void completed(Mutation mutation, SubmissionResult.Done done) {
    Response response =
        switch (done.applied().result()) {
          case Result.KeyPut put -> new Response.Written(put.meta().modRevision());
          case Result.TxnDone txn -> responseOfTransaction(txn);
          case Result.KeysDeleted deleted -> new Response.Deleted(done.applied().revision());
          case Result.Reverted reverted -> {
            workload.tally().reverts.increment();
            yield new Response.Deleted(done.applied().revision());
          }
          case Failure.KeysChanged changed -> new Response.Refused(-1);
          case Failure.RevertOutOfHistory _, Failure.LevelTooLow _ -> null;
          case Failure.KeyNotFound none -> new Response.Missing();
          case Failure.ConditionFailed failed ->
              new Response.Refused(failed.current() == null ? 0 : failed.current().modRevision());
          case Failure.StaleToken stale -> null;
          case Failure.LeaseEnded ended -> null;
          case Failure.LeaseNotFound none -> null;
          default -> {
            unexpected(mutation.call, done);
            yield null;
          }
        };
    mutation.answered(response, now());
    if (response instanceof Response.Written written) {
      revisions.put(mutation.call.key(), written.revision());
    } else if (response instanceof Response.Refused refused && refused.current() >= 0) {
      revisions.put(mutation.call.key(), refused.current());
    }
  }

  void unexpected(Object request, Object result) {
    workload.cluster().fail("a result fits its request", request + " got " + result);
  }
}
