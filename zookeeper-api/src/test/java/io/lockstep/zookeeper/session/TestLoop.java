package io.lockstep.zookeeper.session;

import io.lockstep.frontend.connection.UnsentLimit;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.frontend.server.RequestMemory;
import io.lockstep.zookeeper.access.PortAccess;
import io.lockstep.zookeeper.access.PortRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;

/** Runs the connections of a real node on the test's thread, with the node's clock. */
final class TestLoop implements ClientLoop {
  private static final SessionTimeouts TIMEOUTS = new SessionTimeouts(4_000, 600_000);

  /** The budget of a node with the default heap. */
  private static final long BUDGET_BYTES = 128 << 20;

  private record Alarm(long nanos, long number, Runnable task) {}

  final TestNode node;
  final SessionParts parts;
  final LoopSessions sessions;
  final List<String> log = new ArrayList<>();

  /** The most watches that one task has added or removed. */
  long watchesInOneTask;

  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private final Queue<Alarm> alarms =
      new PriorityQueue<>(Comparator.comparingLong(Alarm::nanos).thenComparingLong(Alarm::number));
  private long alarmNumber;

  TestLoop(TestNode node) {
    this(node, BUDGET_BYTES, BUDGET_BYTES);
  }

  TestLoop(TestNode node, long memoryBytes, long unsentBytes) {
    this(node, memoryBytes, unsentBytes, PortRules.DEFAULT);
  }

  TestLoop(TestNode node, PortRules rules) {
    this(node, BUDGET_BYTES, BUDGET_BYTES, rules);
  }

  private TestLoop(TestNode node, long memoryBytes, long unsentBytes, PortRules rules) {
    this.node = node;
    parts =
        new SessionParts(
            node.coordinator,
            new PortAccess(node.coordinator, node.http.context().requireAccess(), null, rules),
            TIMEOUTS,
            new RequestMemory(memoryBytes),
            new UnsentLimit(unsentBytes),
            new ProtocolStats(),
            new ProcessFigures(node.clock, 0),
            SessionRules.CORRECT);
    sessions = LoopSessions.start(parts, this);
  }

  /** A single node whose clock moves only by {@link #advance}. */
  static TestNode loneNode() {
    TestNode node = TestNode.withoutRoutes(HttpOptions.listen("127.0.0.1", 0));
    node.clock.stop();
    return node;
  }

  /** Runs tasks until the condition holds. */
  void until(String description, BooleanSupplier condition) {
    if (runWhileNeeded(condition)) {
      return;
    }
    Awaitility.await(description)
        .pollInSameThread()
        .atMost(Duration.ofMinutes(2))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> runWhileNeeded(condition));
  }

  private boolean runWhileNeeded(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      if (!runNext()) {
        return false;
      }
    }
    return true;
  }

  /** Runs all tasks that wait. */
  void settle() {
    runWhileNeeded(() -> false);
  }

  void advance(long millis) {
    node.clock.advance(millis);
    settle();
  }

  boolean hasLogged(String text) {
    return log.stream().anyMatch(line -> line.contains(text));
  }

  private boolean runNext() {
    boolean isDue = !alarms.isEmpty() && alarms.element().nanos <= node.clock.nanoTime();
    Runnable task = isDue ? alarms.remove().task : tasks.poll();
    if (task != null) {
      long before = parts.stats().watches();
      task.run();
      watchesInOneTask = Math.max(watchesInOneTask, Math.abs(parts.stats().watches() - before));
    }
    return task != null;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
  }

  @Override
  public Runnable schedule(long delayNanos, Runnable task) {
    Alarm alarm = new Alarm(node.clock.nanoTime() + delayNanos, alarmNumber++, task);
    alarms.add(alarm);
    return () -> alarms.remove(alarm);
  }

  @Override
  public void later(Runnable step) {
    tasks.add(step);
  }

  @Override
  public void fairly(Object owner, Runnable step) {
    step.run();
  }

  @Override
  public void log(String address, String text) {
    log.add(text);
  }
}
