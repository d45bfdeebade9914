package io.lockstep.bench.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.lockstep.bench.load.BlockingWork;
import io.lockstep.client.Lockstep;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;

/**
 * The client library of a product, connected to all nodes. All threads share it.
 *
 * @param cycles creates the work of one thread: it acquires and releases the lock with this name
 */
public record LockLibrary(Cycles cycles, Runnable closing) implements AutoCloseable {
  private static final Duration WAIT = Duration.ofSeconds(30);

  /** The lease of a jetcd thread outlasts the benchmark, so that it needs no renewals. */
  private static final Duration LEASE = Duration.ofHours(24);

  @FunctionalInterface
  public interface Cycles {
    BlockingWork of(String lock);
  }

  /** Each grant has a lease of its own. */
  public static LockLibrary lockstep(List<Integer> ports) {
    Lockstep client = Lockstep.builder().endpoints(addresses("http://", ports)).build();
    return new LockLibrary(lock -> () -> client.lock(lock).acquire(WAIT).close(), client::close);
  }

  /** Each thread keeps one lease for all its grants. */
  public static LockLibrary jetcd(List<Integer> ports) {
    String[] endpoints = addresses("http://", ports).toArray(String[]::new);
    Client client = Client.builder().endpoints(endpoints).build();
    Cycles cycles =
        lock -> {
          // jetcd itself would wait forever for a cluster that is down.
          long lease =
              client
                  .getLeaseClient()
                  .grant(LEASE.toSeconds())
                  .orTimeout(WAIT.toSeconds(), TimeUnit.SECONDS)
                  .join()
                  .getID();
          ByteSequence name = ByteSequence.from(lock, UTF_8);
          return () -> {
            ByteSequence key = client.getLockClient().lock(name, lease).join().getKey();
            client.getLockClient().unlock(key).join();
          };
        };
    return new LockLibrary(cycles, client::close);
  }

  /** All threads share one session. */
  public static LockLibrary curator(List<Integer> ports) {
    String nodes = String.join(",", addresses("", ports));
    CuratorFramework client = CuratorFrameworkFactory.newClient(nodes, new RetryOneTime(100));
    client.start();
    Cycles cycles =
        lock -> {
          InterProcessMutex mutex = new InterProcessMutex(client, "/locks/" + lock);
          return () -> {
            mutex.acquire();
            mutex.release();
          };
        };
    return new LockLibrary(cycles, client::close);
  }

  private static List<String> addresses(String scheme, List<Integer> ports) {
    return ports.stream().map(port -> scheme + "127.0.0.1:" + port).toList();
  }

  @Override
  public void close() {
    closing.run();
  }
}
