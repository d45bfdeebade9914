package io.lockstep.client.internal;

import io.lockstep.client.ApiWatch.Target;
import io.lockstep.client.Bytes;
import io.lockstep.client.Election.Leader;
import io.lockstep.client.LeaderObserver;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.PrefixCache;
import io.lockstep.client.Watch;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Opens the watches and caches of one client, and ends them with it. */
final class WatchClient implements AutoCloseable {
  private final Api api;
  private final Set<WatchThread> running = ConcurrentHashMap.newKeySet();

  WatchClient(Api api) {
    this.api = api;
  }

  Watch.Builder watch(Bytes key) {
    return builder("key", key);
  }

  PrefixCache cache(Bytes prefix) throws InterruptedException {
    Target target = builder("key", prefix).prefix().initial().target();
    WatchedPrefix cache = new WatchedPrefix(ResumingWatch.open(api, target), running, api);
    cache.load(api.settings().timeout());
    return cache;
  }

  LeaderObserver observe(String election, Consumer<Optional<Leader>> listener)
      throws InterruptedException {
    Target target = builder("election", Bytes.of(election)).initial().target();
    WatchedElection observer =
        new WatchedElection(api, election, ResumingWatch.open(api, target), running, listener);
    observer.load();
    return observer;
  }

  /** Returns the watch of a worker's shards, which has not started. */
  WatchThread ofWorker(WorkerLease lease, WatchThread.Receiver receiver) {
    Target target = builder("shard", Bytes.of(lease.group())).initial().target();
    return new WatchThread(
        ResumingWatch.unconnected(api, target, lease.id.lease()), receiver, running);
  }

  /** Selects the next changes of one object. */
  private Builder builder(String kind, Bytes name) {
    return new Builder(
        this,
        new Target(
            kind,
            name,
            /* prefix= */ false,
            /* initial= */ false,
            /* from= */ 0,
            /* previous= */ false));
  }

  private Watch open(Target target) {
    try {
      return new QueuedWatch(ResumingWatch.open(api, target), running);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LockstepException(
          "interrupted", Outcome.NOT_APPLIED, 0, "The call was interrupted.", e);
    }
  }

  @Override
  public void close() {
    running.forEach(WatchThread::stop);
  }

  private record Builder(WatchClient client, Target target) implements Watch.Builder {
    @Override
    public Builder prefix() {
      return with(true, target.initial(), target.from());
    }

    @Override
    public Watch.Builder previous() {
      return new Builder(
          client,
          new Target(
              target.kind(),
              target.name(),
              target.prefix(),
              target.initial(),
              target.from(),
              true));
    }

    @Override
    public Builder initial() {
      return with(target.prefix(), true, 0);
    }

    @Override
    public Watch.Builder from(long revision) {
      if (revision < 1) {
        throw new IllegalArgumentException("A revision is at least 1, not " + revision + ".");
      }
      return with(target.prefix(), false, revision);
    }

    @Override
    public Watch open() {
      return client.open(target);
    }

    @Override
    public Watch openInBackground() {
      if (!target.initial() && target.from() == 0) {
        throw new IllegalStateException(
            "This watch would miss changes until it connects. Call initial() or from() first.");
      }
      return new QueuedWatch(ResumingWatch.unconnected(client.api, target, null), client.running);
    }

    private Builder with(boolean prefix, boolean initial, long from) {
      return new Builder(
          client,
          new Target(target.kind(), target.name(), prefix, initial, from, target.previous()));
    }
  }
}
