package io.lockstep.zookeeper.sim;

import io.lockstep.raft.sim.Chance;
import io.lockstep.zookeeper.wire.OpCode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import org.apache.jute.Record;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.SetDataRequest;

/** Chooses the requests of one session: reads and writes of a few nodes, and Curator's lock. */
final class ClientProgram {
  /** The nodes that a {@code multi} writes. */
  static final List<String> MULTI_PATHS = List.of("/a", "/b");

  private static final List<String> PATHS = List.of("/a", "/a", "/a/x", "/a/y", "/b");
  private static final String LOCK = "/lock";
  private static final int SEQUENCE_DIGITS = 10;

  private final ZooKeeperWorkload workload;
  private final SimClient client;
  private final Chance chance;
  private final String name;
  private final Queue<Call> pending;
  private int writes;

  /** The nodes of this session in the lock's queue, as last read. */
  private List<String> queued = List.of();

  private boolean holdsLock;

  ClientProgram(ZooKeeperWorkload workload, SimClient client, long session, Queue<Call> pending) {
    this.workload = workload;
    this.client = client;
    this.pending = pending;
    chance = client.chance;
    name = "s" + session + "-";
  }

  boolean holdsLock() {
    return holdsLock;
  }

  /** Each session has an ephemeral node, and after a lost connection finds its place by name. */
  void connected() {
    holdsLock = false;
    client.send(create("/" + name, CreateMode.EPHEMERAL));
    client.send(create(LOCK, CreateMode.PERSISTENT));
    readQueue();
  }

  /** Sends some requests without waiting for their replies. */
  void act() {
    for (int left = 1 + chance.below(chance.oneIn(3) ? 8 : 2); left > 0; left--) {
      String path = PATHS.get(chance.below(PATHS.size()));
      boolean watch = !chance.oneIn(3);
      switch (chance.below(12)) {
        case 0, 1 -> client.send(create(path, CreateMode.PERSISTENT));
        case 2, 3 -> setData(path);
        case 4 -> delete(path);
        case 5 -> multi();
        case 6 -> read(OpCode.EXISTS, path, watch);
        case 7, 8 -> read(OpCode.GET_DATA, path, watch);
        case 9 -> read(OpCode.GET_CHILDREN, path, watch);
        case 10 -> addWatch(path);
        default -> useLock();
      }
    }
  }

  void event(TreeHistory.Notice event) {
    if (event.path().equals(LOCK) && !queued.isEmpty()) {
      readQueue();
    }
  }

  /** The witness has checked that the reply shows the history at this revision. */
  void answered(Call call, long revision) {
    if (call.operation != OpCode.GET_CHILDREN || !call.path.equals(LOCK)) {
      return;
    }
    List<String> queue =
        workload.history.children(LOCK, revision).stream()
            .sorted(Comparator.comparing(node -> node.substring(node.length() - SEQUENCE_DIGITS)))
            .toList();
    queued = queue.stream().filter(node -> node.startsWith(name)).toList();
    boolean held = holdsLock;
    holdsLock =
        !queued.isEmpty()
            && queued.getFirst().equals(queue.getFirst())
            && !deletes(LOCK + "/" + queue.getFirst());
    if (holdsLock && !held) {
      workload.tookLock(client);
    }
  }

  private void useLock() {
    if (queued.isEmpty()) {
      client.send(create(LOCK + "/" + name, CreateMode.EPHEMERAL_SEQUENTIAL));
    } else if (holdsLock) {
      holdsLock = false;
      queued.forEach(node -> delete(LOCK + "/" + node));
    }
    readQueue();
  }

  private void readQueue() {
    read(OpCode.GET_CHILDREN, LOCK, true);
  }

  private void read(OpCode operation, String path, boolean watch) {
    WatchWitness.Kind kind =
        operation == OpCode.GET_CHILDREN ? WatchWitness.Kind.CHILDREN : WatchWitness.Kind.DATA;
    client.send(
        new Call(operation, path, "", watch ? kind : null, new GetDataRequest(path, watch)));
  }

  private void addWatch(String path) {
    if (chance.oneIn(4)) {
      AddWatchMode mode =
          chance.oneIn(2) ? AddWatchMode.PERSISTENT : AddWatchMode.PERSISTENT_RECURSIVE;
      WatchWitness.Kind kind =
          mode == AddWatchMode.PERSISTENT
              ? WatchWitness.Kind.PERSISTENT
              : WatchWitness.Kind.RECURSIVE;
      client.send(
          new Call(OpCode.ADD_WATCH, path, "", kind, new AddWatchRequest(path, mode.getMode())));
    }
  }

  private Call create(String path, CreateMode mode) {
    String data = name + ++writes;
    return new Call(
        OpCode.CREATE,
        path,
        data,
        null,
        new CreateRequest(path, bytes(data), Frames.OPEN, mode.toFlag()));
  }

  private void setData(String path) {
    String data = name + ++writes;
    client.send(
        new Call(OpCode.SET_DATA, path, data, null, new SetDataRequest(path, bytes(data), -1)));
  }

  private void multi() {
    String data = name + ++writes;
    List<Record> steps = new ArrayList<>();
    for (String path : MULTI_PATHS) {
      steps.add(Frames.step(OpCode.SET_DATA));
      steps.add(new SetDataRequest(path, bytes(data), -1));
    }
    steps.add(Frames.END_OF_STEPS);
    client.send(
        new Call(OpCode.MULTI, MULTI_PATHS.getFirst(), data, null, steps.toArray(Record[]::new)));
  }

  /** A deletion has no data, so the witness could not tell two open ones of a path apart. */
  private void delete(String path) {
    if (!deletes(path)) {
      client.send(new Call(OpCode.DELETE, path, "", null, new DeleteRequest(path, -1)));
    }
  }

  private boolean deletes(String path) {
    return pending.stream()
        .anyMatch(call -> call.operation == OpCode.DELETE && call.path.equals(path));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
