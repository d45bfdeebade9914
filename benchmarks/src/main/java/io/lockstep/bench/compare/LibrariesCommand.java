package io.lockstep.bench.compare;

import io.lockstep.bench.compare.OperationLoop.Plan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares the locks of the Java client with those of jetcd and Curator. */
@Command(
    name = "libraries",
    mixinStandardHelpOptions = true,
    description =
        "Starts three nodes of Lockstep, etcd and ZooKeeper, and measures lock cycles through"
            + " lockstep-client, jetcd and Curator in alternating turns.")
final class LibrariesCommand implements Callable<Integer> {
  private record Load(Work work, int threads, int locks) {}

  private static final List<Load> LOADS =
      List.of(
          new Load(Work.LOCK_1, 1, 1),
          new Load(Work.LOCKS, 64, 64),
          new Load(Work.ONE_LOCK, 16, 1));

  private record Product(RunningCluster cluster, LockLibrary library) {
    List<BlockingWork> threads(Load load) {
      return IntStream.range(0, load.threads())
          .mapToObj(thread -> library.cycles().of("lock-" + thread % load.locks()))
          .toList();
    }

    Measurement measure(List<BlockingWork> threads, int seconds) {
      return cluster.measure(
          new Plan<>(
              threads,
              cycle -> BlockingWork.start(cluster.vertx.getOrCreateContext(), cycle),
              0,
              0,
              seconds));
    }
  }

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(names = "--etcd", defaultValue = "etcd", description = "the program (default: etcd)")
  private String etcd = "etcd";

  @Option(names = "--turns", defaultValue = "9", description = "of 1 s for each work (default: 9)")
  private int turns = 9;

  @Override
  public Integer call() throws IOException {
    options.printMachine();
    LockstepCluster cluster = LockstepCluster.of(options.home, Cluster.NODES);
    try (RunningCluster lockstepNodes = start(cluster);
        RunningCluster etcdNodes = start(new EtcdCluster(etcd));
        RunningCluster zookeeperNodes = start(new ZookeeperCluster());
        LockLibrary lockstep = LockLibrary.lockstep(cluster);
        LockLibrary jetcd = LockLibrary.jetcd();
        LockLibrary curator = LockLibrary.curator()) {
      return compare(
          List.of(
              new Product(lockstepNodes, lockstep),
              new Product(etcdNodes, jetcd),
              new Product(zookeeperNodes, curator)));
    }
  }

  private RunningCluster start(Cluster cluster) throws IOException {
    options.print(cluster.product() + ": " + cluster.version());
    return RunningCluster.start(cluster, options.data());
  }

  private int compare(List<Product> products) {
    for (Product product : products) {
      // Two threads for each lock, so that some cycles wait and some do not.
      product.measure(product.threads(new Load(Work.LOCKS, 64, 32)), Math.max(1, options.warmup));
    }
    ComparisonTable table =
        new ComparisonTable(products.stream().map(each -> each.library().name()).toList());
    long failures = 0;
    for (Load load : LOADS) {
      List<Measurement> results = measureInTurns(products, load);
      for (int i = 0; i < products.size(); i++) {
        Measurement result = results.get(i);
        Figure figure = load.threads() == 1 ? Figure.millis(result, 50) : Figure.perSecond(result);
        table.add(load.work(), products.get(i).library().name(), figure);
        failures += result.failures();
      }
    }
    options.print("\n" + table.text());
    return failures == 0 ? 0 : 1;
  }

  /** Returns one result for each product. */
  private List<Measurement> measureInTurns(List<Product> products, Load load) {
    List<List<BlockingWork>> threads = products.stream().map(each -> each.threads(load)).toList();
    List<List<Measurement>> results =
        products.stream().<List<Measurement>>map(each -> new ArrayList<>()).toList();
    for (int turn = 0; turn < turns; turn++) {
      for (int i = 0; i < products.size(); i++) {
        results.get(i).add(products.get(i).measure(threads.get(i), 1));
      }
    }
    return results.stream().map(Measurement::combine).toList();
  }
}
