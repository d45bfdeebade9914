package io.lockstep.sim;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.ShardToken;
import io.lockstep.kv.watch.Selection;
import io.lockstep.raft.sim.SimCluster;
import io.lockstep.raft.sim.SimNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The grants of one worker's lease, as the worker knows them from its stream. */
final class ShardWatch implements WatchConnection.Client {
  private static final long SILENCE_NANOS = 1_000_000_000;

  final LeaseId lease;
  final Map<Integer, ShardToken> grants = new TreeMap<>();

  /** All grants that were ever asked back. */
  final Set<ShardToken> moving = new HashSet<>();

  int count;
  boolean removed;
  boolean draining;
  boolean ended;

  private final ShardWorkerClient worker;
  private final List<JsonNode> initialItems = new ArrayList<>();
  private @Nullable WatchConnection stream;
  private long heardAt;

  /** The revision up to which all events have arrived; 0 until the initial state is complete. */
  private long complete;

  ShardWatch(ShardWorkerClient worker, LeaseId lease) {
    this.worker = worker;
    this.lease = lease;
  }

  /**
   * Replaces a broken or silent stream. While faults occur, it sometimes replaces a sound one too.
   */
  void maintain() {
    SimCluster<AppliedResult> cluster = worker.workload.cluster();
    if (stream == null
        || stream.isOver()
        || !cluster.callable().contains(cluster.node(stream.node()))
        || worker.now() > heardAt + SILENCE_NANOS
        || !cluster.isHealed() && worker.chance.oneIn(40)) {
      close();
      open(cluster.callable().get(worker.chance.below(cluster.callable().size())));
    }
  }

  private void open(SimNode<AppliedResult> node) {
    if (node.service() instanceof SystemService service) {
      Selection selection = new Selection.OfWorker(ShardWorkload.GROUP, lease);
      stream = new WatchConnection(worker.workload, worker.chance, node.index(), service, this);
      heardAt = worker.now();
      if (complete > 0 && worker.chance.oneIn(2)) {
        stream.open(selection, complete);
      } else {
        complete = 0;
        initialItems.clear();
        stream.openWithState(selection, SILENCE_NANOS);
      }
    }
  }

  void close() {
    if (stream != null) {
      stream.disconnect();
      stream = null;
    }
  }

  @Override
  public void received(WatchConnection connection, String text) {
    if (connection != stream) {
      return;
    }
    heardAt = worker.now();
    JsonNode line = WatchConnection.parse(text);
    switch (line.required("event").textValue()) {
      case "state" -> line.required("items").forEach(initialItems::add);
      case "synced" -> {
        grants.clear();
        ended = true;
        draining = false;
        apply(initialItems, line);
      }
      case "change" -> apply(line.required("events"), line);
      case "progress", "goodbye" -> {}
      case "gap" -> {
        complete = 0;
        close();
      }
      default -> throw new IllegalStateException("unexpected message: " + text);
    }
  }

  private void apply(Iterable<JsonNode> events, JsonNode line) {
    complete = line.required("revision").longValue();
    for (JsonNode event : events) {
      List<Integer> shards = new ArrayList<>();
      event.path("shards").forEach(shard -> shards.add(shard.intValue()));
      switch (event.required("type").textValue()) {
        case "resized" -> count = event.required("count").intValue();
        case "joined" -> ended = false;
        case "removed" -> removed = true;
        case "left", "away" -> ended = true;
        case "acquired" ->
            shards.forEach(shard ->
                grants.put(shard, new ShardToken(shard, event.required("token").longValue())));
        case "moving" ->
            shards.forEach(shard -> moving.add(Objects.requireNonNull(grants.get(shard))));
        case "released", "expired" -> shards.forEach(grants::remove);
        case "draining" -> draining = true;
        case "drain_cancelled" -> draining = false;
        case "freed", "given_back" -> {}
        default -> throw new IllegalStateException("unexpected event: " + event);
      }
    }
  }

  @Override
  public void ended(WatchConnection connection) {
    if (connection == stream) {
      stream = null;
    }
  }

  @Override
  public long readsFrom() {
    return worker.pausedUntil();
  }
}
