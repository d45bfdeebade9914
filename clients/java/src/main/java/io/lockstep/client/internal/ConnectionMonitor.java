package io.lockstep.client.internal;

import io.lockstep.client.ConnectionState;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks the readiness of the cluster on one thread, as long as the client has a listener. */
final class ConnectionMonitor {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Long enough for an election, and for leaving a silent node. */
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(3);

  private final class Listener implements Subscription {
    private final Consumer<ConnectionState> consumer;
    private volatile boolean closed;
    private @Nullable ConnectionState reported;

    Listener(Consumer<ConnectionState> consumer) {
      this.consumer = consumer;
    }

    void report(ConnectionState state) {
      if (state != reported && !closed && !api.isClosed()) {
        reported = state;
        Listeners.call(consumer, state);
      }
    }

    @Override
    public void close() {
      closed = true;
      listeners.remove(this);
    }
  }

  private final Api api;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final AtomicBoolean running = new AtomicBoolean();

  /** Behind a proxy that drops all headers, only the long response shows a node. */
  private volatile boolean verbose;

  ConnectionMonitor(Api api) {
    this.api = api;
  }

  Subscription subscribe(Consumer<ConnectionState> consumer) {
    api.requireOpen();
    Listener listener = new Listener(consumer);
    listeners.add(listener);
    if (running.compareAndSet(false, true)) {
      try {
        api.threads.start(Threads.daemon("connection", this::run));
      } catch (LockstepException e) {
        listener.close();
        running.set(false);
        throw e;
      }
    }
    return listener;
  }

  private void run() {
    do {
      while (isNeeded()) {
        try {
          ConnectionState state = check();
          listeners.forEach(listener -> listener.report(state));
          api.pause(INTERVAL);
        } catch (InterruptedException ignored) {
          // Only a listener can have interrupted this thread, and the others still need it.
        }
      }
      running.set(false);
    } while (isNeeded() && running.compareAndSet(false, true));
  }

  private boolean isNeeded() {
    return !listeners.isEmpty() && !api.isClosed();
  }

  private ConnectionState check() throws InterruptedException {
    try {
      Request request = Request.get("/readyz").timeout(CHECK_TIMEOUT).skippingQueue();
      api.callInterruptibly(verbose ? request.query("verbose", true) : request);
      return ConnectionState.CONNECTED;
    } catch (LockstepException e) {
      if (!verbose && e.code().equals("bad-response")) {
        verbose = true;
        return check();
      }
      return ConnectionState.DISCONNECTED;
    }
  }
}
