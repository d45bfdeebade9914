package io.lockstep.zookeeper.session;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.zookeeper.session.PastNodes.Version;
import io.lockstep.zookeeper.session.RequestQueue.Waiting;
import io.lockstep.zookeeper.wire.ClientRequest;
import io.lockstep.zookeeper.wire.ClientRequest.ReadNode;
import io.lockstep.zookeeper.wire.OpCode;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The reads between the writes of one entry. Each shows its node at the revision of the write
 * before it. Owned by the loop.
 */
final class PassedReads {
  /** Bounds the nodes that wait for their replies, and the history that the entry adds. */
  private static final long WEIGHT_BYTES_MAX = 1 << 20;

  /** About the weight of a new node and of its event. */
  private static final int ITEM_BYTES = 512;

  /** The history must have room for many such entries, because it is the source of the reads. */
  private static final long HISTORY_BYTES_MIN = 16 * WEIGHT_BYTES_MAX;

  private record Read(String path, int writesBefore) {}

  private final List<Read> reads = new ArrayList<>();
  private final PastNodes.Start start;
  private @Nullable PastNodes search;
  private @Nullable Deque<Version> found;

  /** Takes the reads among the requests of an entry, which is submitted after {@code view}. */
  PassedReads(List<Waiting> requests, KvView view) {
    Map<String, Long> pzxids = new HashMap<>();
    for (int i = 0; i < requests.size(); i++) {
      if (requests.get(i).packet().request() instanceof ReadNode read) {
        reads.add(new Read(read.path(), i - reads.size()));
        pzxids.computeIfAbsent(read.path(), path -> pzxidOf(view.tree().node(path)));
      }
    }
    start = new PastNodes.Start(view.revision(), pzxids);
  }

  private static long pzxidOf(@Nullable Znode node) {
    return node == null ? 0 : node.children().pzxid();
  }

  /** How many requests at the start of a queue may share an entry, if reads are among them. */
  static int requestsMax(RequestQueue queue, KvView view) {
    if (view.limits().historyBytesMax() < HISTORY_BYTES_MIN
        || view.limits().historyRevisionsMin() < TreeLimits.WRITES_MAX) {
      return 0;
    }
    int count = 0;
    long weight = 0;
    int largestFrame = 0;
    for (Waiting next : queue) {
      List<String> paths = pathsOf(next.packet().request());
      largestFrame = Math.max(largestFrame, next.frameBytes());
      for (int i = 0; i < paths.size() && weight <= WEIGHT_BYTES_MAX; i++) {
        Znode node = view.tree().node(paths.get(i));
        // An earlier write of the entry may have grown the node.
        weight += Math.max(node == null ? 0 : node.weightBytes(), ITEM_BYTES + largestFrame);
      }
      if (paths.isEmpty() || weight > WEIGHT_BYTES_MAX) {
        break;
      }
      count++;
    }
    return count;
  }

  /** Empty for a request that no write may pass. A watch needs the settled state. */
  private static List<String> pathsOf(ClientRequest request) {
    if (request instanceof ClientRequest.Write write) {
      return write.write().steps().stream().map(TreeStep::path).toList();
    }
    return request instanceof ReadNode(OpCode operation, String path, boolean watch)
            && (operation == OpCode.GET_DATA || operation == OpCode.EXISTS)
            && !watch
            && ZnodePaths.isValid(path)
        ? List.of(path)
        : List.of();
  }

  /** Whether a read that precedes one of these outcomes has no reply yet. */
  boolean areOpen(List<WriteOutcome> outcomes) {
    return found == null
        ? !reads.isEmpty() && reads.getFirst().writesBefore() < outcomes.size()
        : !found.isEmpty();
  }

  boolean areFound() {
    return found != null;
  }

  /** Whether {@link #search} can continue, or begin with this state. */
  boolean canSearch(KvView later) {
    return search != null || !later.isUnloaded() && PastNodes.hasHistory(start, later);
  }

  /** Does a step of the search. {@code later} has the entry, which may have stopped early. */
  void search(KvView later, List<WriteOutcome> outcomes) {
    PastNodes running = search == null ? new PastNodes(start, later, wanted(outcomes)) : search;
    found = running.step();
    // A client that reads slowly must not keep a whole state in memory.
    search = found == null ? running : null;
  }

  private List<Version> wanted(List<WriteOutcome> outcomes) {
    return reads.stream()
        .filter(read -> read.writesBefore() < outcomes.size())
        .map(
            read ->
                new Version(read.path(), outcomes.get(read.writesBefore() - 1).revision(), null))
        .toList();
  }

  /** The state for the first open read, with the roles of {@code latest}. */
  ReadState first(KvView latest) {
    Version version = Objects.requireNonNull(found).element();
    return new ReadState(latest, version.revision(), _ -> version.node());
  }

  void removeFirst() {
    Objects.requireNonNull(found).remove();
  }
}
