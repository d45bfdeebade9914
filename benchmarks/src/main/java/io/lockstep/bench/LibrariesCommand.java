package io.lockstep.bench;

import io.lockstep.bench.compare.Effort;
import io.lockstep.bench.compare.Work;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares the locks of the client libraries. */
@Command(
    name = "libraries",
    mixinStandardHelpOptions = true,
    description = "Compares lock cycles through Lockstep's clients, jetcd, Curator and kazoo.")
final class LibrariesCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(names = "--etcd", description = "the program (default: etcd)")
  private String etcd = "etcd";

  @Option(
      names = "--turns",
      converter = Positive.class,
      description = "of 1 s for each work (default: 9)")
  private int turns = 9;

  @Override
  public Integer call() throws IOException {
    return options.compare(
        List.of(
            options::lockstepForZookeeperClients,
            nodes -> options.etcd(etcd, nodes),
            options::zookeeper),
        List.of(
            Work.JAVA_LOCK_1,
            Work.JAVA_LOCKS,
            Work.JAVA_ONE_LOCK,
            Work.PYTHON_LOCK_1,
            Work.PYTHON_LOCKS,
            Work.PYTHON_ONE_LOCK),
        Effort.ofTurns(options.warmup(), turns));
  }
}
