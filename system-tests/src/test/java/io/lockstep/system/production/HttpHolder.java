package io.lockstep.system.production;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Grant;
import io.lockstep.client.Lockstep;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Lockstep's Java client with a lock of the default TTL. */
final class HttpHolder implements Holder {
  private final Set<Harm> harm = ConcurrentHashMap.newKeySet();
  private final Lockstep client;
  private final Grant grant;

  HttpHolder(Application application, Endpoint endpoint, String name) throws InterruptedException {
    client = application.lockstep(endpoint);
    grant = client.lock("app/" + name).acquire(TestBed.BOUND);
    grant.onDoubt(() -> harm.add(Harm.IN_DOUBT));
  }

  @Override
  public Set<Harm> confirm() throws InterruptedException {
    CountDownLatch decided = new CountDownLatch(1);
    grant.onRenewed(decided::countDown);
    grant.onLost(decided::countDown);
    assertTrue(
        decided.await(TestBed.BOUND.toSeconds(), TimeUnit.SECONDS),
        "a lock is neither renewed nor lost");
    if (grant.state() == Grant.State.LOST) {
      harm.add(Harm.LOST);
    }
    return Set.copyOf(harm);
  }

  @Override
  public void close() {
    client.close();
  }
}
