package io.lockstep.bench.sweep;

import io.lockstep.bench.compare.Effort;
import io.lockstep.bench.compare.PythonLibraries;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a sweep measures, and with what.
 *
 * @param checkouts Lockstep, and then the baseline if there is one
 * @param tools the checkout with the benchmark's scripts and the compiler for the Node client
 * @param data the folder for the data of the nodes and for the table
 */
public record Setup(
    List<Side> checkouts,
    Side etcd,
    Side zookeeper,
    Sizes sizes,
    Effort effort,
    PythonLibraries python,
    Path tools,
    Path data) {

  List<Side> sides(Row row) {
    Side peer =
        switch (row.peer) {
          case CURATOR, ZOOKEEPER -> zookeeper;
          case BARE -> Side.peer(checkouts.getFirst().home(), checkouts.getFirst().clusters());
          case ETCD, ETCD_GRPC, ETCD_TRANSACTIONS, ETCDCTL, ETCDUTL -> etcd;
        };
    return Stream.concat(checkouts.stream(), Stream.of(peer)).toList();
  }

  int size(Row row) {
    return sizes.of(row.size);
  }
}
