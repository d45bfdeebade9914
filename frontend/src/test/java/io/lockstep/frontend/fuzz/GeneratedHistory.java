package io.lockstep.frontend.fuzz;

import io.lockstep.kv.apply.EntryApplier;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.ResultCodec;
import io.lockstep.kv.random.AccessGenerator;
import io.lockstep.kv.random.CommandGenerator;
import io.lockstep.kv.random.MemberGenerator;
import io.lockstep.kv.random.Profile;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.raft.bytes.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Fixed random runs of the state machine. They supply seeds, and a state with data. */
public final class GeneratedHistory {
  public static final GeneratedHistory ONE = new GeneratedHistory();

  private static final int RUNS = 8;
  private static final int ENTRIES = 80;

  public final List<byte[]> requests = new ArrayList<>();
  public final List<byte[]> results = new ArrayList<>();
  public final List<byte[]> snapshots = new ArrayList<>();

  /** The last state of a run at the newest level, in which permissions are not enforced. */
  public final State state;

  private GeneratedHistory() {
    state = run(0, Level.NEWEST, Profile.CLIENTS);
    for (int seed = 1; seed < RUNS; seed++) {
      run(seed, Level.FIRST + seed % Level.NEWEST, Profile.EVERYTHING);
    }
  }

  private State run(int seed, int level, Profile profile) {
    CommandGenerator commands = new CommandGenerator(seed, profile).withAllGuards();
    AccessGenerator access = new AccessGenerator(new SplittableRandom(seed));
    MemberGenerator members = new MemberGenerator(new SplittableRandom(seed));
    State present = State.EMPTY;
    for (int i = 0; i < ENTRIES; i++) {
      Request request;
      if (i == 0 && level > Level.FIRST) {
        request = new Request("lockstep", null, new Command.RaiseLevel(level));
      } else if (i % 20 == 1) {
        request = new Request("lockstep", null, members.announcement());
      } else {
        request = profile.administration() && i % 8 == 2 ? access.next() : commands.next();
      }
      Bytes payload = RequestCodec.encode(request);
      EntryApplier.Step step = CheckedApplier.apply(present, payload);
      commands.learn(step.applied());
      present = step.state();
      requests.add(payload.toArray());
      results.add(ResultCodec.encode(step.applied()).toArray());
    }
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    Chunks.of(new KvSnapshot(present)).forEach(chunk -> snapshot.writeBytes(chunk.toArray()));
    snapshots.add(snapshot.toByteArray());
    return present;
  }
}
