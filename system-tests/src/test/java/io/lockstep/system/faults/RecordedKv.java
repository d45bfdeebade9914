package io.lockstep.system.faults;

import io.lockstep.linearizability.Operation;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Condition;
import io.lockstep.linearizability.VersionedModel.Response;
import io.lockstep.raft.sim.check.WatchCompleteness.Frame;
import io.lockstep.raft.sim.check.WatchCompleteness.Watcher;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.HttpWatchReader;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Reads and writes keys as one client, and records all calls for the checker. All reads are
 * linearizable. No key exists at first.
 */
public record RecordedKv(Kv kv, String client, History history) {
  public static RecordedKv at(TestNodeProcess node, History history) {
    return new RecordedKv(Kv.at(node), "at " + node.id, history);
  }

  public Http.Answer get(String key) {
    return recorded(new Call.Get(key), () -> kv.get(key));
  }

  public Http.Answer put(String key, String value) {
    return recorded(new Call.Put(key, value, new Condition.Always()), () -> kv.put(key, value));
  }

  /** Writes a key, which must succeed. Returns the revision. */
  public long write(String key, String value) {
    return recordedWrite(put(key, value));
  }

  private static long recordedWrite(Http.Answer answer) {
    if (answer.status() != 200 && answer.status() != 201) {
      throw new AssertionError(answer.toString());
    }
    return answer.number("mod_revision");
  }

  public Http.Answer compareAndSet(String key, long revision, String value) {
    return recorded(
        new Call.Put(key, value, new Condition.RevisionIs(revision)),
        () -> kv.compareAndSet(key, revision, value));
  }

  /** Runs a task on its own thread. */
  public static <T> CompletableFuture<T> later(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, run -> Thread.ofVirtual().start(run));
  }

  private Http.Answer recorded(Call call, Supplier<Http.Answer> request) {
    long invoked = System.nanoTime();
    Http.Answer answer = request.get();
    long returned = System.nanoTime();
    Response response = RegisterClient.response(call, answer);
    if (response != null) {
      history.add(Operation.answered(client, call, response, invoked, returned));
    } else if (!(call instanceof Call.Get) && !ClientContext.hadNoEffect(answer)) {
      history.add(Operation.unknown(client, call, invoked));
    }
    return answer;
  }

  /** Adds the changes that a node reports for a prefix, and checks the history. */
  public static void check(History history, TestNodeProcess node, String prefix, long from)
      throws IOException {
    long end = Kv.at(node).write(prefix + "end", "x");
    List<Frame> frames = new ArrayList<>();
    try (HttpWatchReader watch = new HttpWatchReader(node, prefix, from, 30_000)) {
      do {
        frames.add(watch.nextChanges());
      } while (frames.getLast().revision() < end);
    }
    history.add(new Watcher(prefix, from, change -> change.contains(" " + prefix), frames, end));
    history.check();
  }
}
