package io.lockstep.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.watch.Event;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.service.SubmissionResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Clients that each put one value after the other at one node, and record the outcomes. They share
 * one key and compact its history, because a large state would make a run slow.
 */
public final class SteadyWriters {
  /** The default of {@code Request-Timeout}. */
  public static final long TIMEOUT = 5 * ScriptedSystem.SECOND;

  private static final Bytes KEY = Bytes.utf8("written");
  private static final long HISTORY_BYTES_MAX = 4 << 20;

  /** The outcome that the client has received. */
  public enum Outcome {
    OK,
    NOT_APPLIED,
    UNKNOWN
  }

  /** An answered put. Its id is its content type, so that all puts can share one value. */
  public record Put(String id, int node, int bytes, long answeredAt, Outcome outcome) {}

  private final ScriptedSystem system;
  private final List<Put> answered = new ArrayList<>();
  private final Set<String> applied = new HashSet<>();
  private final List<Writer> writers = new ArrayList<>();
  private long revision;
  private long sent;
  private long historyBytes;
  private boolean keepsHistory;

  public SteadyWriters(ScriptedSystem system) {
    this.system = system;
    system.observed.observe(this::noteApplied);
  }

  /** Spreads writers over the nodes. Each waits for {@code pauseNanos} after a success. */
  public void start(List<Integer> nodes, int count, int bytes, long pauseNanos) {
    // Zeroes need no memory on a simulated disk.
    Bytes value = Bytes.copyOf(new byte[bytes], 0, bytes);
    for (int i = 0; i < count; i++) {
      Writer writer = new Writer(nodes.get(i % nodes.size()), value, pauseNanos);
      writers.add(writer);
      system.simulation.after(system.chance.below(10 * ScriptedSystem.MILLI), writer::put);
    }
  }

  /** Makes the state larger by this many values of 1 MiB. */
  public void store(int mebibytes) {
    Bytes value = Bytes.wrap(new byte[1 << 20]);
    for (int i = 0; i < mebibytes; i++) {
      List<SubmissionResult> answers = new ArrayList<>();
      system.submit(0, putOf(Bytes.utf8("stored/" + i), value, ""), TIMEOUT, answers::add);
      system.script.runUntil(() -> !answers.isEmpty(), 2 * TIMEOUT);
      assertEquals(Outcome.OK, outcomeOf(answers.getFirst()));
    }
  }

  private static Command putOf(Bytes key, Bytes value, String id) {
    return new Command.Put(
        key, value, id, new LeaseBinding.Detach(), new KeyCondition.Always(), List.of(), false);
  }

  /** Sets whether the state grows with each put. */
  public void keepHistory(boolean keep) {
    keepsHistory = keep;
  }

  /** Lets no writer begin another put. */
  public void stop() {
    writers.forEach(writer -> writer.stopped = true);
    writers.clear();
  }

  /** The puts so far, in the order of their answers. */
  public List<Put> answered() {
    return List.copyOf(answered);
  }

  /** The puts whose answer the log contradicts. */
  public List<Put> misreported() {
    return answered.stream()
        .filter(put -> put.outcome == (applied.contains(put.id) ? Outcome.NOT_APPLIED : Outcome.OK))
        .toList();
  }

  private void noteApplied(State state) {
    while (revision < state.revision()) {
      for (Event event : state.log().at(++revision).events()) {
        if (event instanceof Event.OfKey key && key.current() != null) {
          applied.add(key.current().contentType());
          historyBytes += key.current().value().length();
        }
      }
    }
    if (historyBytes > HISTORY_BYTES_MAX && !keepsHistory) {
      historyBytes = 0;
      SimNode<?> leader = system.cluster.leader();
      system.submit(
          leader == null ? 0 : leader.index(), new Command.Compact(revision), TIMEOUT, _ -> {});
    }
  }

  private static Outcome outcomeOf(SubmissionResult answer) {
    if (answer instanceof SubmissionResult.Done done) {
      return done.applied().result() instanceof Failure ? Outcome.NOT_APPLIED : Outcome.OK;
    }
    return answer instanceof SubmissionResult.NotApplied ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
  }

  private final class Writer {
    private final int node;
    private final Bytes value;
    private final long pauseNanos;
    private int failures;
    private boolean stopped;

    Writer(int node, Bytes value, long pauseNanos) {
      this.node = node;
      this.value = value;
      this.pauseNanos = pauseNanos;
    }

    void put() {
      if (!stopped) {
        String id = "put/" + ++sent;
        system.submit(node, putOf(KEY, value, id), TIMEOUT, answer -> ended(id, outcomeOf(answer)));
      }
    }

    private void ended(String id, Outcome outcome) {
      answered.add(new Put(id, node, value.length(), system.simulation.now(), outcome));
      failures = outcome == Outcome.OK ? 0 : failures + 1;
      system.simulation.after(failures == 0 ? pauseNanos : system.backOff(failures), this::put);
    }
  }
}
