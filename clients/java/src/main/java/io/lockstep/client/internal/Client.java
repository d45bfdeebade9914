package io.lockstep.client.internal;

import io.lockstep.client.Lockstep;

/** The client behind {@link Lockstep}. The command line also uses its {@link #api()}. */
public final class Client implements Lockstep {
  private final Api api;

  /** Creates a client that has not connected yet. */
  public Client(Settings settings) {
    this.api = new Api(settings);
  }

  /** Returns the layer that sends requests. */
  public Api api() {
    return api;
  }

  @Override
  public void close() {
    api.close();
  }
}
