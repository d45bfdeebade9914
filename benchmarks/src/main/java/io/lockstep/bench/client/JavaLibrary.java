package io.lockstep.bench.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.lockstep.bench.load.BlockingWork;
import io.lockstep.client.Lockstep;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.ClientCnxnSocketNetty;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/**
 * One client of a product's Java library. Any number of threads can share it.
 *
 * @param cycles creates the work of one thread: it acquires and releases the lock with this name
 * @param puts gives the put of the key with this number. The key must exist
 * @param gets gives the linearizable get of the key with this number
 */
public record JavaLibrary(
    Cycles cycles, IntFunction<BlockingWork> puts, IntFunction<BlockingWork> gets, Runnable closing)
    implements AutoCloseable {
  /** The name of a PEM file with a key and its certificate, which is what ZooKeeper reads. */
  public static final String KEY_STORE = "key-store.pem";

  private static final Duration WAIT = Duration.ofSeconds(30);
  private static final String VALUE = "x".repeat(256);

  /** The lease of a jetcd thread outlasts the benchmark, so that it needs no renewals. */
  private static final Duration LEASE = Duration.ofHours(24);

  @FunctionalInterface
  public interface Cycles {
    BlockingWork of(String lock);
  }

  /** The libraries. */
  public enum Kind {
    LOCKSTEP,
    JETCD,
    /** Curator for a server whose reads are linearizable. */
    CURATOR,
    /** Curator for a server whose reads are linearizable only after a {@code sync}. */
    CURATOR_WITH_SYNC;

    /**
     * Connects a client to these ports of this machine.
     *
     * @param certificate the folder with the client's certificate; null without TLS
     */
    public JavaLibrary connect(List<Integer> ports, @Nullable Path certificate) {
      return switch (this) {
        case LOCKSTEP -> lockstep(ports, certificate);
        case JETCD -> jetcd(ports);
        case CURATOR, CURATOR_WITH_SYNC -> curator(ports, certificate, this == CURATOR_WITH_SYNC);
      };
    }
  }

  /** Each grant has a lease of its own. */
  private static JavaLibrary lockstep(List<Integer> ports, @Nullable Path certificate) {
    Lockstep.Builder builder =
        Lockstep.builder()
            .endpoints(addresses(certificate == null ? "http://" : "https://", ports));
    Lockstep client = (certificate == null ? builder : builder.certificates(certificate)).build();
    return new JavaLibrary(
        lock -> () -> client.lock(lock).acquire(WAIT).close(),
        key -> () -> client.kv().put("bench/" + key, VALUE),
        key ->
            () -> {
              var _ = client.kv().get("bench/" + key).orElseThrow();
            },
        client::close);
  }

  /** Each thread keeps one lease for all its grants. */
  private static JavaLibrary jetcd(List<Integer> ports) {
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
          ByteSequence name = bytes(lock);
          return () -> {
            ByteSequence key = client.getLockClient().lock(name, lease).join().getKey();
            client.getLockClient().unlock(key).join();
          };
        };
    return new JavaLibrary(
        cycles,
        key -> () -> client.getKVClient().put(bytes("bench/" + key), bytes(VALUE)).join(),
        key -> () -> client.getKVClient().get(bytes("bench/" + key)).join().getKvs().getFirst(),
        client::close);
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  /** All threads share one session. */
  private static JavaLibrary curator(
      List<Integer> ports, @Nullable Path certificate, boolean needsSync) {
    CuratorFramework client =
        CuratorFrameworkFactory.builder()
            .connectString(String.join(",", addresses("", ports)))
            .retryPolicy(new RetryOneTime(100))
            .zkClientConfig(zookeeperConfig(certificate))
            // The tracker would replace the TLS ports with those that the servers announce.
            .ensembleTracker(certificate == null)
            .build();
    client.start();
    Cycles cycles =
        lock -> {
          InterProcessMutex mutex = new InterProcessMutex(client, "/locks/" + lock);
          return () -> {
            mutex.acquire();
            mutex.release();
          };
        };
    IntFunction<BlockingWork> gets =
        key ->
            () -> {
              if (needsSync) {
                client.sync().forPath("/bench-" + key); // It does not wait for the response.
              }
              client.getData().forPath("/bench-" + key);
            };
    return new JavaLibrary(
        cycles,
        key -> () -> client.setData().forPath("/bench-" + key, VALUE.getBytes(UTF_8)),
        gets,
        client::close);
  }

  private static ZKClientConfig zookeeperConfig(@Nullable Path certificate) {
    ZKClientConfig config = new ZKClientConfig();
    if (certificate != null) {
      config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
      config.setProperty(
          ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, ClientCnxnSocketNetty.class.getName());
      config.setProperty(
          "zookeeper.ssl.keyStore.location", certificate.resolve(KEY_STORE).toString());
      config.setProperty(
          "zookeeper.ssl.trustStore.location", certificate.resolve("ca.crt").toString());
      config.setProperty("zookeeper.ssl.trustStore.type", "PEM");
    }
    return config;
  }

  private static List<String> addresses(String scheme, List<Integer> ports) {
    return ports.stream().map(port -> scheme + "127.0.0.1:" + port).toList();
  }

  @Override
  public void close() {
    closing.run();
  }
}
