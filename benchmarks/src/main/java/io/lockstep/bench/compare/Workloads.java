package io.lockstep.bench.compare;

import io.lockstep.bench.cluster.RunningCluster;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The workloads of one column of the table. Blocks the calling thread. */
interface Workloads {
  /** The heading of the column. */
  String column();

  RunningCluster running();

  /** Connects the clients. Returns null if the column has nothing like this work. */
  @Nullable Workload create(Work work);

  /** The columns of a cluster: its own API, and gRPC if it has that. */
  static List<Workloads> of(RunningCluster running, PythonLibraries python) {
    return running.cluster.hasEtcdApi()
        ? List.of(new OwnApiWorkloads(running, python), new GrpcWorkloads(running))
        : List.of(new OwnApiWorkloads(running, python));
  }

  /** A lock that no other client uses. */
  static String ownLock(Object client) {
    return "own-" + System.identityHashCode(client);
  }

  /** Uses the clients in turn, so that the result does not depend on which node is the leader. */
  default <C> Workload oneAtATime(
      List<C> clients, Function<C, Future<Void>> operation, Runnable disconnect) {
    int[] count = {0};
    return Workload.closedLoop(
        running(),
        clients.subList(0, 1),
        ignored -> operation.apply(clients.get(count[0]++ % clients.size())),
        disconnect);
  }
}
