package io.lockstep.raft.tls;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Holds the certificate that new connections use, and their TLS engine. The owner replaces the
 * certificate when its files change. Safe to use from any thread.
 */
public final class TlsSource {
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final TlsEngine engine;
  private volatile TlsIdentity current;

  /** A port that serves the certificate. */
  @FunctionalInterface
  public interface Listener {
    /**
     * Creates all that the port needs to serve {@code next}, and changes nothing. May block.
     *
     * @return the action that switches the port to {@code next}; it must not fail
     * @throws IllegalStateException if the port cannot serve it
     */
    Runnable prepare(TlsIdentity next);
  }

  private TlsSource(TlsIdentity first, TlsEngine engine) {
    this.current = first;
    this.engine = engine;
  }

  /** Creates a source that holds {@code first}, with the fastest engine of this system. */
  public static TlsSource of(TlsIdentity first) {
    return of(first, TlsEngine.FASTEST);
  }

  /** Creates a source that holds {@code first}, with this engine. */
  public static TlsSource of(TlsIdentity first, TlsEngine engine) {
    return new TlsSource(first, engine);
  }

  /** The TLS engine for new connections. */
  public TlsEngine engine() {
    return engine;
  }

  /** The certificate to use for new connections. */
  public TlsIdentity current() {
    return current;
  }

  /** Calls the listener with each later certificate, on the thread that replaces it. */
  public void onChange(Listener listener) {
    listeners.add(listener);
  }

  /**
   * Replaces the certificate on all ports or on none, so that {@link #current} is always the one
   * that they serve. Blocks. Called by one thread at a time.
   *
   * @throws IllegalStateException if a port cannot serve {@code next}
   */
  public void replace(TlsIdentity next) {
    List<Runnable> switches = listeners.stream().map(listener -> listener.prepare(next)).toList();
    switches.forEach(Runnable::run);
    current = next;
  }
}
