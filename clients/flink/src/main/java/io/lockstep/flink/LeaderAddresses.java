package io.lockstep.flink;

import io.lockstep.client.Bytes;
import io.lockstep.client.Change;
import io.lockstep.client.Json;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KeyValues;
import io.lockstep.client.Leadership;
import io.lockstep.client.PutOption;
import io.lockstep.client.Subscription;
import io.lockstep.client.Watch;
import io.lockstep.client.WatchEvent;
import io.lockstep.ha.Namespace;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.flink.runtime.leaderelection.LeaderInformation;
import org.apache.flink.runtime.leaderretrieval.DefaultLeaderRetrievalService;
import org.apache.flink.runtime.leaderretrieval.LeaderRetrievalService;
import org.apache.flink.util.concurrent.ExecutorThreadFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses of the leader's components. One watch serves all subscribers of a process. They
 * keep the last addresses while Lockstep is unreachable.
 */
final class LeaderAddresses implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderAddresses.class);

  private record Subscriber(
      BiConsumer<String, LeaderInformation> changes, Consumer<Throwable> errors) {}

  private final Namespace namespace;
  private final String prefix;
  private final Thread watcher = new Thread(this::watch, "lockstep-address-watch");
  private volatile Runnable errorAction = () -> {};

  /** Owns the following fields. Flink subscribes under locks that its callbacks take too. */
  private final ExecutorService events = newExecutor("lockstep-addresses");

  private final List<Subscriber> subscribers = new ArrayList<>();
  private final Map<String, LeaderInformation> known = new HashMap<>();
  private @Nullable Throwable failure;

  LeaderAddresses(Namespace namespace) {
    this.namespace = namespace;
    this.prefix = namespace.key("addresses/");
    watcher.setDaemon(true);
  }

  /** One thread, which discards the tasks that arrive after its shutdown. */
  static ExecutorService newExecutor(String name) {
    return new ThreadPoolExecutor(
        1,
        1,
        0,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        new ExecutorThreadFactory(name),
        new ThreadPoolExecutor.DiscardPolicy());
  }

  void write(Leadership leadership, String component, LeaderInformation leader) {
    KeyValues keys = namespace.guardedBy(leadership);
    if (leader.isEmpty()) {
      keys.delete(prefix + component);
    } else {
      Json value =
          Json.object()
              .put("address", leader.getLeaderAddress())
              .put("session", String.valueOf(leader.getLeaderSessionID()));
      keys.put(prefix + component, value.toString(), PutOption.lease(leadership.leaseId()));
    }
  }

  LeaderRetrievalService retriever(String component) {
    return new DefaultLeaderRetrievalService((handler, errors) -> {
      BiConsumer<String, LeaderInformation> changes =
          (changed, leader) -> {
            if (changed.equals(component)) {
              handler.notifyLeaderAddress(leader);
            }
          };
      return subscribe(changes, errors::onFatalError)::close;
    });
  }

  /** Reports the present address of each component, and then each change. */
  Subscription subscribe(
      BiConsumer<String, LeaderInformation> changes, Consumer<Throwable> errors) {
    Subscriber subscriber = new Subscriber(changes, errors);
    events.execute(() -> add(subscriber));
    return () -> events.execute(() -> subscribers.remove(subscriber));
  }

  /** Sets what runs when a subscriber or the watch fails, before a subscriber gets the error. */
  void onError(Runnable action) {
    errorAction = action;
  }

  private void add(Subscriber subscriber) {
    subscribers.add(subscriber);
    if (failure != null) {
      reportError(subscriber, failure);
    } else if (watcher.getState() == Thread.State.NEW) {
      watcher.start();
    } else {
      report(subscriber, known);
    }
  }

  private void report(Subscriber subscriber, Map<String, LeaderInformation> addresses) {
    addresses.forEach((component, leader) -> {
      try {
        subscriber.changes.accept(component, leader);
      } catch (Throwable e) {
        reportError(subscriber, e);
      }
    });
  }

  private void reportError(Subscriber subscriber, Throwable error) {
    errorAction.run();
    subscriber.errors.accept(error);
  }

  private void watch() {
    try (Watch watch = namespace.watch(prefix)) {
      while (!events.isShutdown()) {
        WatchEvent event = watch.take();
        events.execute(() -> apply(event));
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    } catch (Throwable e) {
      events.execute(() -> fail(e));
    }
  }

  private void fail(Throwable error) {
    failure = error;
    subscribers.forEach(subscriber -> reportError(subscriber, error));
  }

  private void apply(WatchEvent event) {
    Map<String, LeaderInformation> changed = new HashMap<>();
    if (event instanceof WatchEvent.State state) {
      known.keySet().forEach(component -> changed.put(component, LeaderInformation.empty()));
      state.items().forEach(item -> changed.put(componentOf(item.key()), parse(item)));
    } else if (event instanceof WatchEvent.Changes changes) {
      for (Change change : changes.changes()) {
        changed.put(
            componentOf(change.key()),
            change.current().map(LeaderAddresses::parse).orElse(LeaderInformation.empty()));
      }
    }
    known.putAll(changed);
    known.values().removeIf(LeaderInformation::isEmpty);
    subscribers.forEach(subscriber -> report(subscriber, changed));
  }

  private String componentOf(Bytes key) {
    return new String(key.toArray(), StandardCharsets.UTF_8).substring(prefix.length());
  }

  private static LeaderInformation parse(KeyValue item) {
    try {
      Json value = Json.parse(item.text());
      return LeaderInformation.known(UUID.fromString(value.text("session")), value.text("address"));
    } catch (RuntimeException e) {
      LOG.warn("Ignoring the key {}, which has no valid address.", item.key());
      return LeaderInformation.empty();
    }
  }

  @Override
  public void close() {
    events.shutdownNow();
    watcher.interrupt();
  }
}
