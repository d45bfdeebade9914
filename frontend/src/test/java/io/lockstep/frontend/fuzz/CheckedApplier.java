package io.lockstep.frontend.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.apply.EntryApplier;
import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.ResultCodec;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.time.Duration;

/** Applies entries, and checks that requests, results and states survive their encodings. */
public final class CheckedApplier {
  private static final EntryApplier APPLIER = new EntryApplier(new SafetyRules());
  private static final long LATER_MILLIS = Duration.ofDays(1_000).toMillis();

  private CheckedApplier() {}

  /** Encodes, decodes and applies a command that a parser has accepted. */
  public static void submit(Command command) {
    submit(new Request("anonymous", null, command));
  }

  public static void submit(Request request) {
    EntryApplier.Step step = apply(GeneratedHistory.ONE.state, request);
    if (!(step.applied().result() instanceof Failure)) {
      finish(step.state());
    }
  }

  /** Encodes, decodes and applies a request. */
  public static EntryApplier.Step apply(State state, Request request) {
    Bytes payload = RequestCodec.encode(request);
    assertEquals(request, RequestCodec.decode(payload));
    return apply(state, payload);
  }

  public static EntryApplier.Step apply(State state, Bytes payload) {
    return apply(state, next(state, 1, EntryKind.COMMAND, payload));
  }

  public static EntryApplier.Step apply(State state, Entry entry) {
    EntryApplier.Step step = APPLIER.apply(state, entry);
    assertEquals(step.applied(), ResultCodec.decode(ResultCodec.encode(step.applied())));
    return step;
  }

  /** Checks that the state can be restored from its snapshot, and that its timers can expire. */
  public static void finish(State state) {
    try {
      State restored = KvSnapshot.read(Chunks.source(Chunks.of(new KvSnapshot(state))));
      Entry later = next(state, LATER_MILLIS, EntryKind.EMPTY, Bytes.EMPTY);
      assertEquals(apply(state, later).state().digest(), apply(restored, later).state().digest());
    } catch (IOException e) {
      throw new AssertionError("the snapshot of the state cannot be read", e);
    }
  }

  private static Entry next(State state, long afterMillis, EntryKind kind, Bytes payload) {
    return new Entry(
        state.appliedIndex() + 1, 1, state.clusterTimeMillis() + afterMillis, kind, payload);
  }
}
