package io.lockstep.sim;

import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Request;
import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.sim.Chance;
import io.lockstep.raft.sim.RunSettings;
import io.lockstep.raft.sim.ScriptedCluster;
import io.lockstep.raft.sim.SimCluster;
import io.lockstep.raft.sim.SimService;
import io.lockstep.raft.sim.Simulation;
import io.lockstep.service.RequestRefusal;
import io.lockstep.service.SubmissionResult;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongUnaryOperator;

/** The real service on a {@link ScriptedCluster}. Its clients have fast, reliable links. */
public final class ScriptedSystem {
  public static final long MILLI = 1_000_000;
  public static final long SECOND = 1_000 * MILLI;

  private static final long CLIENT_DELAY = MILLI / 4;
  private static final long RESPONSE_MARGIN = 100 * MILLI;

  public final ScriptedCluster<AppliedResult> script;
  public final SimCluster<AppliedResult> cluster;
  public final Simulation simulation;
  public final SimulatedSystem observed;
  public final Chance chance;

  public ScriptedSystem(long seed, SnapshotOptions snapshots) {
    this(ScriptedCluster.settings(seed, snapshots));
  }

  ScriptedSystem(RunSettings settings) {
    this(settings, _ -> WorldClock.of(settings)::millis);
  }

  /** Starts the nodes, each with the wall clock that {@code wallClocks} has for its index. */
  ScriptedSystem(RunSettings settings, IntFunction<LongUnaryOperator> wallClocks) {
    this(settings, wallClocks, services -> new ScriptedCluster<>(settings, services));
  }

  /** Starts nodes whose logs have segments of this size. */
  ScriptedSystem(RunSettings settings, int segmentBytes) {
    this(
        settings,
        _ -> WorldClock.of(settings)::millis,
        services -> new ScriptedCluster<>(settings, services, segmentBytes));
  }

  private ScriptedSystem(
      RunSettings settings,
      IntFunction<LongUnaryOperator> wallClocks,
      Function<SimService.Factory<AppliedResult>, ScriptedCluster<AppliedResult>> start) {
    Witness witness = new Witness(new SafetyRules());
    script =
        start.apply(node ->
            new SystemService(node, null, settings, witness, "", wallClocks.apply(node.index())));
    cluster = script.cluster();
    simulation = cluster.simulation();
    observed = new SimulatedSystem(cluster, witness);
    chance = Chance.of(settings.seed(), "scripted clients");
  }

  /** Sends a request once. Like the real clients, it gives up a little later than the node. */
  void submit(int node, Command command, long timeoutNanos, Consumer<SubmissionResult> then) {
    FirstAnswer answer = new FirstAnswer(then);
    if (!(cluster.node(node).service() instanceof ServiceProcess process)) {
      answer.after(CLIENT_DELAY, new SubmissionResult.NotApplied(RequestRefusal.SHUTTING_DOWN));
      return;
    }
    answer.after(timeoutNanos + RESPONSE_MARGIN, new SubmissionResult.Unknown());
    process.onThread(coordinator ->
        coordinator.submit(
            new Request("client", null, command),
            coordinator.clock().nanoTime() + timeoutNanos,
            result -> answer.after(chance.delay(CLIENT_DELAY), result)));
  }

  /** The pause of the Java client after this many rounds of failed attempts. */
  long backOff(int rounds) {
    long most = Math.min(1_000, 25L << Math.min(rounds, 6)) * MILLI;
    return chance.between(most / 2, most);
  }

  private final class FirstAnswer {
    private Consumer<SubmissionResult> receiver;

    FirstAnswer(Consumer<SubmissionResult> receiver) {
      this.receiver = receiver;
    }

    void after(long nanos, SubmissionResult result) {
      simulation.after(
          nanos,
          () -> {
            receiver.accept(result);
            receiver = _ -> {};
          });
    }
  }
}
