package io.lockstep.sim;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Condition;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.sim.Chance;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.raft.sim.Simulation;
import io.lockstep.service.Coordinator;
import io.lockstep.service.LocalState;
import io.lockstep.service.ReadCallback;
import io.lockstep.service.RequestRefusal;
import io.lockstep.service.SubmissionCallback;
import io.lockstep.service.SubmissionResult;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The connections between a client and the nodes. Requests and responses are delayed, and responses
 * may be lost. A node that is down refuses a request. If a node goes down after the request was
 * sent, the outcome is unknown.
 */
final class ClientCalls {
  private static final long MILLI = 1_000_000;
  private static final long WIRE_NANOS = 150_000;

  private final SystemWorkload workload;
  private final Simulation simulation;
  private final Chance chance;
  private final int client;
  private int node;

  ClientCalls(SystemWorkload workload, int client) {
    this(workload, client, workload.chance());
  }

  /** Creates connections whose delays and losses have a random stream of their own. */
  ClientCalls(SystemWorkload workload, int client, Chance chance) {
    this.workload = workload;
    this.simulation = workload.simulation();
    this.chance = chance;
    this.client = client;
    otherNode();
  }

  /** Chooses the node for the next call, usually the same node as for the last call. */
  void chooseNode() {
    SimNode<AppliedResult> chosen = workload.cluster().node(node);
    boolean down = !(chosen.service() instanceof SystemService);
    boolean removed = !workload.cluster().callable().contains(chosen);
    if (down || removed || chance.oneIn(6)) {
      otherNode();
    }
  }

  void otherNode() {
    List<SimNode<AppliedResult>> callable = workload.cluster().callable();
    node = callable.get(chance.below(callable.size())).index();
  }

  /** Returns the node for the next call, in its current run. */
  Server server() {
    var chosen = workload.cluster().node(node);
    return new Server(chosen.id(), chosen.lives());
  }

  /** Sends one of many concurrent writes. It is never repeated. */
  void write(SimNode<AppliedResult> target, String value) {
    String key = "f/" + chance.below(16);
    Mutation mutation =
        new Mutation(
            principal(),
            new Call.Put(key, value, new Condition.Always()),
            value,
            false,
            simulation.now());
    workload.history().add(mutation);
    mutation.attempts++;
    node = target.index();
    submit(
        null,
        KeyCalls.put(key, value, new LeaseBinding.Detach(), new KeyCondition.Always(), List.of()),
        result -> {
          switch (result) {
            case SubmissionResult.Done done ->
                mutation.answered(KeyCalls.written(done), simulation.now());
            case SubmissionResult.NotApplied refused -> mutation.refused();
            case SubmissionResult.Unknown unknown -> {}
            case SubmissionResult.WaitTimedOut passed ->
                workload.cluster().fail("a result fits its request", value);
          }
        });
  }

  void submit(@Nullable RequestKey key, Command command, Consumer<SubmissionResult> then) {
    Request request = new Request(principal(), key, command);
    long timeout = chance.between(500, 2_500) * MILLI;
    note(command);
    send(
        timeout,
        (coordinator, sink) ->
            coordinator.submit(request, coordinator.clock().nanoTime() + timeout, sink),
        then);
  }

  private String principal() {
    return "c" + client;
  }

  private void note(Command command) {
    simulation
        .trace()
        .note(simulation.now(), node, "call " + command.getClass().getSimpleName(), client, 0);
  }

  void acquire(
      @Nullable RequestKey key, Command.LockAcquire acquire, Consumer<SubmissionResult> then) {
    Request request = new Request(principal(), key, acquire);
    long timeout = (chance.between(500, 1_500) + acquire.request().waitMillis()) * MILLI;
    boolean disconnects = chance.oneIn(12);
    note(acquire);
    send(
        timeout,
        (coordinator, sink) -> {
          long deadline = coordinator.clock().nanoTime() + timeout;
          var wait = coordinator.acquire(request, acquire, deadline, sink);
          if (disconnects) {
            // The client disconnects while it waits.
            simulation.after(chance.delay(200 * MILLI), () -> onNode(coordinator, wait::cancel));
          }
        },
        then);
  }

  void poll(LockName name, TicketId ticket, long waitMillis, Consumer<SubmissionResult> then) {
    long timeout = (chance.between(500, 1_500) + waitMillis) * MILLI;
    boolean disconnects = chance.oneIn(12);
    simulation.trace().note(simulation.now(), node, "call poll", client, ticket.index());
    send(
        timeout,
        (coordinator, sink) -> {
          long deadline = coordinator.clock().nanoTime() + timeout;
          var wait = coordinator.poll(name, ticket, null, waitMillis, deadline, sink);
          if (disconnects) {
            simulation.after(chance.delay(100 * MILLI), () -> onNode(coordinator, wait::cancel));
          }
        },
        then);
  }

  /** Waits until a latch is open. {@code then} is called once, with whether it is open. */
  void awaitLatch(Bytes latch, long timeout, Consumer<Boolean> then) {
    boolean[] completed = new boolean[1];
    Consumer<Boolean> once =
        open -> {
          if (!completed[0]) {
            completed[0] = true;
            simulation.trace().note(simulation.now(), node, "latch", client, open ? 1 : 0);
            then.accept(open);
          }
        };
    simulation.after(timeout + 500 * MILLI, () -> once.accept(false));
    if (workload.cluster().node(node).service() instanceof SystemService service) {
      simulation.after(
          chance.delay(WIRE_NANOS),
          () ->
              service.onThread(coordinator ->
                  coordinator.awaitLatch(
                      latch,
                      coordinator.clock().nanoTime() + timeout,
                      new LatchSink(service, once))));
    }
  }

  /** Sends a node's response about a latch to the client. */
  private final class LatchSink implements ReadCallback {
    private final SystemService service;
    private final Consumer<Boolean> then;

    LatchSink(SystemService service, Consumer<Boolean> then) {
      this.service = service;
      this.then = then;
    }

    @Override
    public void current() {
      report(true);
    }

    @Override
    public void refused(RequestRefusal refusal) {
      report(false);
    }

    private void report(boolean open) {
      if (!service.isOver()) {
        simulation.after(chance.delay(WIRE_NANOS), () -> then.accept(open));
      }
    }
  }

  /**
   * Runs {@code task} on the node of {@code coordinator}, if that run of the node has not ended.
   */
  private void onNode(Coordinator coordinator, Runnable task) {
    for (var simNode : workload.cluster().nodes()) {
      if (simNode.service() instanceof SystemService service) {
        service.onThread(current -> {
          if (current == coordinator) {
            task.run();
          }
        });
      }
    }
  }

  /** Sends a call, and passes exactly one result to {@code then}. */
  private void send(
      long timeout,
      BiConsumer<Coordinator, SubmissionCallback> call,
      Consumer<SubmissionResult> then) {
    Once once = new Once(then);
    int target = node;
    if (!(workload.cluster().node(target).service() instanceof SystemService service)) {
      SubmissionResult refused = new SubmissionResult.NotApplied(RequestRefusal.NO_LEADER);
      simulation.after(chance.delay(WIRE_NANOS), () -> once.complete(target, refused));
      return;
    }
    simulation.after(
        timeout + 1_500 * MILLI, () -> once.complete(target, new SubmissionResult.Unknown()));
    boolean[] responded = new boolean[1];
    SubmissionCallback sink =
        result -> {
          if (service.isOver()) {
            return;
          }
          if (responded[0]) {
            workload.cluster().fail("a request has one result", "client " + client);
          }
          responded[0] = true;
          if (!chance.oneIn(40)) {
            simulation.after(chance.delay(WIRE_NANOS), () -> once.complete(target, result));
          }
        };
    simulation.after(
        chance.delay(WIRE_NANOS),
        () -> service.onThread(coordinator -> call.accept(coordinator, sink)));
  }

  /** Passes on the first result only. */
  private final class Once {
    private final Consumer<SubmissionResult> then;
    private boolean completed;

    Once(Consumer<SubmissionResult> then) {
      this.then = then;
    }

    void complete(int target, SubmissionResult result) {
      if (!completed) {
        completed = true;
        long index = result instanceof SubmissionResult.Done done ? done.applied().index() : 0;
        simulation
            .trace()
            .note(
                simulation.now(), target, result.getClass().getSimpleName(), client, index, result);
        then.accept(result);
      }
    }
  }

  /** Sends a linearizable read. */
  <T> void read(Function<KvView, @Nullable T> query, ReadHandler<T> then) {
    int target = node;
    boolean[] completed = new boolean[1];
    ReadHandler<T> once =
        (confirmed, found) -> {
          if (!completed[0]) {
            completed[0] = true;
            long revision = found instanceof KeyRecord record ? record.meta().modRevision() : 0;
            String note = confirmed ? "read" : "no read";
            simulation.trace().note(simulation.now(), target, note, client, revision);
            then.handle(confirmed, found);
          }
        };
    long timeout = chance.between(300, 2_000) * MILLI;
    simulation.after(timeout + 500 * MILLI, () -> once.handle(false, null));
    if (workload.cluster().node(target).service() instanceof SystemService service) {
      simulation.after(
          chance.delay(WIRE_NANOS),
          () -> service.onThread(coordinator -> read(coordinator, service, timeout, query, once)));
    }
  }

  private <T> void read(
      Coordinator coordinator,
      SystemService service,
      long timeout,
      Function<KvView, @Nullable T> query,
      ReadHandler<T> then) {
    coordinator.read(
        coordinator.clock().nanoTime() + timeout,
        new ReadCallback() {
          @Override
          public void current() {
            T found = query.apply(coordinator.view());
            if (!service.isOver()) {
              simulation.after(chance.delay(WIRE_NANOS), () -> then.handle(true, found));
            }
          }

          @Override
          public void refused(RequestRefusal refusal) {
            if (!service.isOver()) {
              simulation.after(chance.delay(WIRE_NANOS), () -> then.handle(false, null));
            }
          }
        });
  }

  /** Reads a node's own state, if that was current within the last {@code staleMillis}. */
  void readStale(
      long staleMillis, Function<KvView, @Nullable KeyRecord> query, StaleReadHandler then) {
    int target = node;
    boolean[] completed = new boolean[1];
    StaleReadHandler once =
        (currentAt, found) -> {
          if (!completed[0]) {
            completed[0] = true;
            simulation.trace().note(simulation.now(), target, "nearby", client, currentAt);
            then.handle(currentAt, found);
          }
        };
    simulation.after(500 * MILLI, () -> once.handle(-1, null));
    if (workload.cluster().node(target).service() instanceof SystemService service) {
      simulation.after(
          chance.delay(WIRE_NANOS),
          () ->
              service.onThread(coordinator -> {
                LocalState state = coordinator.local();
                boolean fresh = state.within(staleMillis);
                long age = SystemBug.age(workload.bug(), state.ageNanos());
                long at = fresh ? service.trueTimeBefore(age) : -1;
                KeyRecord found = fresh ? query.apply(state.view()) : null;
                if (!service.isOver()) {
                  simulation.after(chance.delay(WIRE_NANOS), () -> once.handle(at, found));
                }
              }));
    }
  }

  /** Handles the result of a linearizable read. */
  interface ReadHandler<T> {
    void handle(boolean confirmed, @Nullable T found);
  }

  /** Handles the result of a read of a node's own state. */
  interface StaleReadHandler {
    /**
     * Handles the result. {@code currentAt} is a time when the state was known to be current, or
     * negative if the state is too old.
     */
    void handle(long currentAt, @Nullable KeyRecord record);
  }
}
