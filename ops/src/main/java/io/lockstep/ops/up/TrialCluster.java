package io.lockstep.ops.up;

import io.lockstep.raft.os.LoopbackTrust;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Starts three nodes, reports on them, and stops them. Any thread may call {@link #stop}. */
final class TrialCluster {
  /** Nodes may take minutes to start on a slow machine, so only time without progress counts. */
  private static final int STALL_SECONDS = 120;

  private static final int REPORT_SECONDS = 10;
  private static final int FAILED = 1;

  private final UpOptions options;
  private final NodeLauncher launcher;
  private final PrintStream out;
  private final PrintStream err;
  private final LongSupplier seconds;
  private final List<TrialNode> nodes = new ArrayList<>();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile int stopStatus;

  TrialCluster(
      UpOptions options,
      NodeLauncher launcher,
      PrintStream out,
      PrintStream err,
      LongSupplier seconds) {
    this.options = options;
    this.launcher = launcher;
    this.out = out;
    this.err = err;
    this.seconds = seconds;
  }

  /** Returns the exit status when all nodes have ended, after a stop or a failed start. */
  int run(Path folder) throws IOException, InterruptedException {
    try {
      for (int number = 1; number <= 3; number++) {
        nodes.add(TrialNode.start(number, folder, options, launcher));
        nodes.getLast().writePid();
      }
      if (!awaitReady()) {
        return stopped.getCount() == 0 ? stopStatus : FAILED;
      }
      greet(folder);
      while (!stopped.await(500, TimeUnit.MILLISECONDS)) {
        reportEndedNodes();
      }
      return stopStatus;
    } finally {
      out.print("\nStopping ...\n");
      nodes.forEach(node -> node.process().destroy());
      for (TrialNode node : nodes) {
        node.awaitEnd();
      }
    }
  }

  void stop(int status) {
    stopStatus = status;
    stopped.countDown();
  }

  private boolean awaitReady() throws IOException, InterruptedException {
    String state = "";
    long changed = seconds.getAsLong();
    long reported = changed;
    for (TrialNode node : nodes) {
      String address = options.clientAddress(node.number());
      Optional<String> missing = NodeProbe.missingCondition(address);
      for (; missing.isPresent(); missing = NodeProbe.missingCondition(address)) {
        // Ctrl-C also reaches the nodes, and their end is then no failure.
        boolean alive = node.process().isAlive();
        if (stopped.await(50, TimeUnit.MILLISECONDS)) {
          return false;
        } else if (!alive) {
          err.println("lockstep: " + node.name() + " did not start:");
          node.lastLines().forEach(err::println);
          return false;
        }
        long now = seconds.getAsLong();
        String present = node.name() + missing.get() + logSizes();
        if (!present.equals(state)) {
          state = present;
          changed = now;
        } else if (now - changed >= STALL_SECONDS) {
          err.printf(
              "lockstep: %s is not ready, and nothing has changed for %s s: %s. See %s%n",
              node.name(), STALL_SECONDS, missing.get(), node.log());
          return false;
        }
        if (now - reported >= REPORT_SECONDS) {
          out.println("Waiting for " + node.name() + ": " + missing.get());
          reported = now;
        }
      }
    }
    return true;
  }

  private List<Long> logSizes() {
    return nodes.stream().map(node -> node.log().toFile().length()).toList();
  }

  private void greet(Path folder) {
    String leader = NodeProbe.leader(options.clientAddress(1)).orElse("none yet");
    String addresses = String.join(",", Stream.of(1, 2, 3).map(options::zooKeeperAddress).toList());
    String connect =
        options.zooKeeper() ? "ZooKeeper's clients connect to " + addresses + "\n" : "";
    String trust =
        LoopbackTrust.knowsOwners()
            ? "Your programs and those of root need no credentials. Other users do."
            : "Each user of this machine is trusted: the system cannot tell who owns a connection.";
    int port = options.basePort();
    out.print(
        """
        Lockstep is up: three nodes, %s leads. Logs and data: %s

          export H=http://127.0.0.1:%s
          curl -X PUT $H/v1/kv/app/config -d blue
          curl $H/v1/kv/app/config
          curl -X POST $H/v1/leases -d '{"ttl":"15s"}'
          curl -X POST $H/v1/locks/backup:acquire -d '{"ttl":"60s","owner":"me"}'
          curl -N "$H/v1/watch/app/?prefix&initial=true"

        %sAny node answers: ports %s, %s, %s. Process ids are in %s/n1.pid and so on: kill one.
        %s
        Ctrl-C stops all three.
        """
            .formatted(leader, folder, port, connect, port, port + 1, port + 2, folder, trust));
  }

  private void reportEndedNodes() throws IOException, InterruptedException {
    for (TrialNode node : List.copyOf(nodes)) {
      if (!node.process().isAlive()) {
        nodes.remove(node);
        String line = launcher.commandLine(options.nodeArguments(node.number(), node.folder()));
        out.print(
            "\n%s has ended (exit status %s). Start it again with:\n  %s\n"
                .formatted(node.name(), node.awaitEnd(), line));
      }
    }
  }
}
