package io.lockstep.system.production;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.support.Observers;
import io.lockstep.system.harness.Program;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * jetcd with a key on a lease of 15 s, which is how etcd's clients hold a lock. jetcd knows no
 * doubt, so this class judges the time between the responses to its renewals.
 */
final class GrpcHolder implements Holder {
  private static final Duration TTL = Duration.ofSeconds(15);

  private final Set<Harm> harm = ConcurrentHashMap.newKeySet();
  private final Client client;
  private final ByteSequence key;
  private volatile long renewedAt;

  GrpcHolder(Application application, Endpoint endpoint, String name) throws Exception {
    client = application.jetcd(endpoint);
    key = ByteSequence.from("app/" + name, UTF_8);
    long lease = result(client.getLeaseClient().grant(TTL.toSeconds())).getID();
    renewedAt = System.nanoTime();
    result(client.getKVClient().put(key, key, PutOption.builder().withLeaseId(lease).build()));
    client
        .getLeaseClient()
        .keepAlive(
            lease,
            Observers.observer(_ -> {
              judgeSilence();
              renewedAt = System.nanoTime();
            }));
  }

  private void judgeSilence() {
    long silence = System.nanoTime() - renewedAt;
    if (silence >= TTL.toNanos() * 3 / 4) {
      harm.add(Harm.IN_DOUBT);
    }
    if (silence >= TTL.toNanos()) {
      harm.add(Harm.LOST);
    }
  }

  @Override
  public Set<Harm> confirm() throws Exception {
    long before = renewedAt;
    Program.until(
        "a renewal or the loss of a lease",
        () -> {
          judgeSilence();
          return renewedAt != before || harm.contains(Harm.LOST);
        });
    if (!harm.contains(Harm.LOST) && result(client.getKVClient().get(key)).getCount() == 0) {
      harm.add(Harm.LOST);
    }
    return Set.copyOf(harm);
  }

  private static <T> T result(Future<T> call) throws Exception {
    return call.get(TestBed.BOUND.toSeconds(), TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    client.close();
  }
}
