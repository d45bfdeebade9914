package io.lockstep.bench.compare;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Three peers of the library SOFAJRaft in this process, with its default durable log and without
 * snapshots. They replicate a map. The peers run until the process ends.
 */
final class JraftGroup {
  private static final int PORT = 9_800;

  private final Node leader;
  private final SplittableRandom random = new SplittableRandom(1);

  private JraftGroup(Node leader) {
    this.leader = leader;
  }

  /** Starts the peers, and waits until they have elected a leader. */
  static JraftGroup start(Path directory) throws IOException {
    List<PeerId> peers =
        IntStream.range(0, Cluster.NODES).mapToObj(i -> new PeerId("127.0.0.1", PORT + i)).toList();
    CompletableFuture<Node> leader = new CompletableFuture<>();
    for (PeerId peer : peers) {
      Path data = Files.createDirectories(directory.resolve(Integer.toString(peer.getPort())));
      ReplicatedMap map = new ReplicatedMap();
      NodeOptions options = new NodeOptions();
      options.setInitialConf(new Configuration(peers));
      options.setLogUri(data.resolve("log").toString());
      options.setRaftMetaUri(data.resolve("meta").toString());
      options.setFsm(map);
      Node node = new RaftGroupService("bench", peer, options).start();
      var _ = map.elected.thenRun(() -> leader.complete(node));
    }
    return new JraftGroup(leader.orTimeout(1, TimeUnit.MINUTES).join());
  }

  /** Writes a random key at the leader. Call on {@code loop}; the future completes there. */
  Future<Void> put(Context loop) {
    ByteBuffer entry = ByteBuffer.allocate(Integer.BYTES + RunningCluster.VALUE_BYTES);
    random.nextBytes(entry.array());
    entry.putInt(0, random.nextInt(ClusterClient.KEYS));
    Promise<Void> done = Promise.promise();
    leader.apply(
        new Task(
            entry,
            status ->
                loop.runOnContext(
                    ignored -> {
                      if (status.isOk()) {
                        done.complete();
                      } else {
                        done.fail(status.toString());
                      }
                    })));
    return done.future();
  }

  /** An entry has the number of a key, and then its value. */
  private static final class ReplicatedMap extends StateMachineAdapter {
    final CompletableFuture<Long> elected = new CompletableFuture<>();

    // Never read, because only puts are measured.
    @SuppressWarnings("ModifiedButNotUsed")
    private final Map<Integer, byte[]> values = new HashMap<>();

    @Override
    public void onLeaderStart(long term) {
      elected.complete(term);
    }

    @Override
    public void onApply(Iterator entries) {
      for (; entries.hasNext(); entries.next()) {
        ByteBuffer entry = entries.getData().duplicate();
        int key = entry.getInt();
        byte[] value = new byte[entry.remaining()];
        entry.get(value);
        values.put(key, value);
        if (entries.done() != null) {
          entries.done().run(Status.OK());
        }
      }
    }
  }
}
