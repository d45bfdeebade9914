package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.service.CoordinatorFixture.Answers;
import java.io.IOException;
import java.io.UncheckedIOException;

/** A real coordinator and state machine whose log commits at once, for tests of other modules. */
public final class SoloLeader {
  private static final long DEADLINE_MILLIS = 5_000;
  private static final long STEP_MILLIS = 50;

  private final CoordinatorFixture node;

  /**
   * Begins to lead, and knows nothing but {@code state}.
   *
   * @param nonce the first of its random numbers
   */
  public SoloLeader(State state, SafetyRules rules, long nonce) {
    node = new CoordinatorFixture(CoordinatorOptions.DEFAULT, 0, AuthMode.OFF, rules);
    node.nonces = nonce;
    try {
      node.install(Chunks.of(new KvSnapshot(state)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Advances cluster time, and sets the wall clock. */
  public void advance(long millis, long wallMillis) {
    node.wallMillis = wallMillis;
    node.advanceClusterTime(millis);
  }

  public Result submit(Command command) {
    Answers answers = node.submit(command, DEADLINE_MILLIS);
    while (answers.all.isEmpty()) {
      node.time.advance(STEP_MILLIS);
      node.commit();
      while (!node.reads.isEmpty()) {
        node.reads.removeFirst().current(view().appliedIndex());
      }
    }
    return answers.applied().result();
  }

  public KvView view() {
    return node.states.view();
  }

  public State state() {
    return ((KvSnapshot) node.states.snapshot()).state();
  }
}
