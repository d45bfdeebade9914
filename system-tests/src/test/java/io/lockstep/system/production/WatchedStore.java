package io.lockstep.system.production;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** One key of etcd's API, for one writer. A put is done when an open watch has reported it. */
final class WatchedStore implements Store {
  private final Semaphore events = new Semaphore(0);
  private final Store store;

  WatchedStore(Client client, String name) {
    store = new GrpcStore(client);
    client
        .getWatchClient()
        .watch(
            ByteSequence.from("app/" + name, UTF_8),
            response -> events.release(response.getEvents().size()));
  }

  @Override
  public Outcome put(String name, byte[] value) throws InterruptedException {
    events.drainPermits();
    Outcome outcome = store.put(name, value);
    // The first put can precede the start of the watch.
    return outcome == Outcome.DONE && !events.tryAcquire(500, TimeUnit.MILLISECONDS)
        ? Outcome.UNKNOWN
        : outcome;
  }

  @Override
  public Outcome get(String name) throws InterruptedException {
    return store.get(name);
  }

  @Override
  public void close() throws InterruptedException {
    store.close();
  }
}
