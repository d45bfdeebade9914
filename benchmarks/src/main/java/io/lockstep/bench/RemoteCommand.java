package io.lockstep.bench;

import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures a cluster that runs elsewhere. */
@Command(
    name = "remote",
    mixinStandardHelpOptions = true,
    description =
        "Loads a running cluster through the Java client. The load slows other clients, and pushes"
            + " out the history. Certificates and tokens come from the client's LOCKSTEP_"
            + " variables.")
final class RemoteCommand implements Callable<Integer> {
  private static final int THREADS_MAX = 1_000;

  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--endpoints",
      required = true,
      split = ",",
      paramLabel = "URL",
      description = "the nodes of the cluster")
  private List<String> endpoints = List.of();

  @Option(names = "--prefix", description = "of the keys and locks (default: lockstep-bench/)")
  private String prefix = "lockstep-bench/";

  @Option(
      names = "--threads",
      converter = Positive.class,
      description = "at most " + THREADS_MAX + " (default: 64)")
  private int threads = 64;

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "for each row, after half as many for a warm-up (default: 10)")
  private int seconds = 10;

  @Override
  public Integer call() throws InterruptedException {
    CommandLine line = Objects.requireNonNull(spec).commandLine();
    if (endpoints.stream().allMatch(String::isBlank)) {
      throw new ParameterException(line, "--endpoints is empty: give the URLs of the nodes");
    }
    if (threads > THREADS_MAX) {
      throw new ParameterException(line, "--threads is too large: give at most " + THREADS_MAX);
    }
    List<Lockstep> clients = new ArrayList<>();
    try {
      // A client reads at its first endpoint.
      List<String> order = new ArrayList<>(endpoints);
      do {
        clients.add(Lockstep.builder().endpoints(List.copyOf(order)).build());
        Collections.rotate(order, 1);
      } while (clients.size() < order.size());
      return new RemoteLoad(clients, prefix, seconds, line.getOut()).run(threads) ? 0 : 1;
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(line, wrong.getMessage(), wrong);
    } catch (LockstepException failed) {
      line.getErr().println(failed.getMessage());
      return 1;
    } finally {
      clients.forEach(Lockstep::close);
    }
  }
}
