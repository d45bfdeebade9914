package io.lockstep.zookeeper.sim;

import io.lockstep.frontend.auth.LoginQueue;
import io.lockstep.frontend.connection.UnsentLimit;
import io.lockstep.frontend.server.AccessControl;
import io.lockstep.frontend.server.AccessOptions;
import io.lockstep.frontend.server.PasswordWorkers;
import io.lockstep.frontend.server.RequestMemory;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.raft.node.Loop;
import io.lockstep.raft.sim.Chance;
import io.lockstep.raft.sim.SimCluster;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.raft.sim.Simulation;
import io.lockstep.service.Coordinator;
import io.lockstep.sim.ServiceProcess;
import io.lockstep.zookeeper.access.PortAccess;
import io.lockstep.zookeeper.access.PortRules;
import io.lockstep.zookeeper.session.ClientConnection;
import io.lockstep.zookeeper.session.ClientLoop;
import io.lockstep.zookeeper.session.LoopSessions;
import io.lockstep.zookeeper.session.Peer;
import io.lockstep.zookeeper.session.ProcessFigures;
import io.lockstep.zookeeper.session.ProtocolStats;
import io.lockstep.zookeeper.session.SessionParts;
import io.lockstep.zookeeper.session.SessionRules;
import io.lockstep.zookeeper.session.SessionTimeouts;
import io.lockstep.zookeeper.session.Wire;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** ZooKeeper's port in one process of a simulated node, and its event loop. */
public final class SimPort implements ClientLoop {
  private static final long MEMORY_BYTES = 64 << 20;
  private static final long MILLI = 1_000_000;

  final SimNode<AppliedResult> node;
  final ServiceProcess process;

  private final Simulation simulation;
  private final Loop thread;
  private final Chance chance;
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  /** The steps that wait for a later turn, by their owners. */
  private final Map<Object, Queue<Runnable>> deferred = new LinkedHashMap<>();

  private @Nullable LoopSessions sessions;

  /** Opens the port of a node that runs. */
  public SimPort(
      SimCluster<AppliedResult> cluster,
      SimNode<AppliedResult> node,
      SessionTimeouts timeouts,
      SessionRules rules) {
    this.node = node;
    simulation = cluster.simulation();
    process = (ServiceProcess) Objects.requireNonNull(node.service());
    thread = Objects.requireNonNull(node.serviceLoop());
    chance = Chance.of(cluster.settings().seed(), node.id() + "/port/" + node.lives());
    process.onThread(
        coordinator -> sessions = LoopSessions.start(parts(coordinator, timeouts, rules), this));
  }

  private SessionParts parts(
      Coordinator coordinator, SessionTimeouts timeouts, SessionRules rules) {
    PasswordWorkers passwords = new PasswordWorkers(new LoginThreads(coordinator));
    return new SessionParts(
        coordinator,
        new PortAccess(
            coordinator,
            new AccessControl(coordinator, AccessOptions.NONE, passwords),
            null,
            PortRules.DEFAULT),
        timeouts,
        new RequestMemory(MEMORY_BYTES),
        new UnsentLimit(MEMORY_BYTES),
        new ProtocolStats(),
        new ProcessFigures(coordinator.clock(), 0),
        rules);
  }

  /** Checks passwords on this loop. */
  private final class LoginThreads implements LoginQueue.Threads {
    private final Coordinator coordinator;

    LoginThreads(Coordinator coordinator) {
      this.coordinator = coordinator;
    }

    @Override
    public void onOwner(Runnable task) {
      execute(task);
    }

    @Override
    public void onHasher(Runnable task) {
      execute(task);
    }

    @Override
    public void after(long nanos, Runnable task) {
      schedule(nanos, task);
    }

    @Override
    public long nanoTime() {
      return coordinator.clock().nanoTime();
    }
  }

  /** Must run on this loop. */
  public ClientConnection accept(Wire wire, int clientPort) {
    return Objects.requireNonNull(sessions)
        .accept(wire, new Peer("10.0.0.1", clientPort, 2181, null, "", /* isLocal= */ false));
  }

  /** The loop stops with the node's threads, and sometimes lags behind them. */
  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (tasks.size() == 1) {
      planTask();
    }
  }

  private void planTask() {
    if (chance.oneIn(200)) {
      thread.executeAfter(chance.below(20 * MILLI), this::runTask);
    } else {
      thread.execute(this::runTask);
    }
  }

  private void runTask() {
    tasks.element().run();
    tasks.remove();
    if (!tasks.isEmpty()) {
      planTask();
    }
  }

  @Override
  public Runnable schedule(long delayNanos, Runnable task) {
    Timer timer = new Timer(task);
    thread.executeAfter(delayNanos, () -> execute(timer));
    return () -> timer.task = () -> {};
  }

  private static final class Timer implements Runnable {
    private Runnable task;

    Timer(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      task.run();
    }
  }

  @Override
  public void later(Runnable step) {
    schedule(chance.below(MILLI), step);
  }

  @Override
  public void fairly(Object owner, Runnable step) {
    if (deferred.isEmpty()) {
      if (!chance.oneIn(20)) {
        step.run();
        return;
      }
      later(this::rotate);
    }
    deferred.computeIfAbsent(owner, _ -> new ArrayDeque<>()).add(step);
  }

  private void rotate() {
    while (!deferred.isEmpty()) {
      for (Queue<Runnable> steps : List.copyOf(deferred.values())) {
        steps.remove().run();
      }
      deferred.values().removeIf(Queue::isEmpty);
    }
  }

  @Override
  public void log(String address, String text) {
    simulation.trace().note(simulation.now(), node.index(), "port logs", 0, 0, "a client " + text);
  }
}
