package io.lockstep.bench;

import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.Commands;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.jobs.JobCosts;
import io.lockstep.bench.jobs.Wrapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares the programs that run a command under a lock. */
@Command(
    name = "jobs",
    mixinStandardHelpOptions = true,
    description = "Compares the costs of etcdctl lock, lockstep once and lockstep-run once.")
final class JobsCommand implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Option(names = "--etcd", description = "the program, with etcdctl beside it (default: etcd)")
  private String etcd = "etcd";

  @Option(
      names = "--lockstep-run",
      paramLabel = "FILE",
      description = "the program (default: build it with the go on the PATH)")
  private @Nullable Path lockstepRun;

  @Option(
      names = "--starts",
      converter = Positive.class,
      description = "one after the other, for the CPU time of a start (default: 20)")
  private int starts = 20;

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "for the CPU time of a holder (default: 20)")
  private int seconds = 20;

  @Option(
      names = "--jobs",
      converter = Positive.class,
      description = "that start at once (default: 50)")
  private int jobs = 50;

  @Override
  public Integer call() throws IOException {
    options.begin();
    Cluster ofLockstep = options.lockstep(1);
    Cluster ofEtcd = options.etcd(etcd, 1);
    options.print("etcd: " + ofEtcd.version());
    Path folder = Files.createTempDirectory(options.data(), "jobs").toAbsolutePath();
    try {
      int port = ofLockstep.clientPort(0);
      List<Wrapper> wrappers =
          List.of(
              Wrapper.etcdctl(etcdctl(), ofEtcd.clientPort(0)),
              Wrapper.installLockstep(options.home(), folder, port),
              Wrapper.lockstepRun(lockstepRun(folder), port));
      try (RunningCluster first = RunningCluster.start(ofEtcd, folder);
          RunningCluster second = RunningCluster.start(ofLockstep, folder)) {
        first.awaitIdle();
        second.awaitIdle();
        JobCosts costs = new JobCosts(second::pause);
        printTable(wrappers, costs);
        return costs.failures() == 0 ? 0 : 1;
      }
    } finally {
      RunningCluster.delete(folder);
    }
  }

  private Path etcdctl() throws IOException {
    String file = Commands.run("sh", "-c", "command -v \"$1\"", "sh", etcd).getFirst();
    return Path.of(file).toAbsolutePath().resolveSibling("etcdctl");
  }

  private Path lockstepRun(Path folder) throws IOException {
    if (lockstepRun != null) {
      return lockstepRun.toAbsolutePath();
    }
    Path program = folder.resolve("lockstep-run");
    Path script = options.home().resolve("clients/go/cmd/lockstep-run/build");
    Commands.run(script.toString(), program.toString());
    return program;
  }

  private void printTable(List<Wrapper> wrappers, JobCosts costs) throws IOException {
    List<String> rows =
        new ArrayList<>(
            List.of(
                "| |",
                "| --- |",
                "| Installed |",
                "| CPU time of a start |",
                "| Memory while it holds, PSS |",
                "| CPU while it holds |",
                "| " + jobs + " different jobs at once |"));
    for (Wrapper wrapper : wrappers) {
      options.print("Measuring " + wrapper.title() + " ...");
      String start = costs.start(wrapper, starts);
      JobCosts.Holding holding = costs.holding(wrapper, seconds);
      List<String> cells =
          List.of(
              "`" + wrapper.title() + "`",
              "---",
              costs.installed(wrapper),
              start,
              holding.memory(),
              holding.cpu(),
              costs.atOnce(wrapper, jobs));
      for (int row = 0; row < rows.size(); row++) {
        rows.set(row, rows.get(row) + " " + cells.get(row) + " |");
      }
    }
    rows.forEach(options::print);
  }
}
