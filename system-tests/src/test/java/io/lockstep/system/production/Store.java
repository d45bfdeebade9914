package io.lockstep.system.production;

/** Reads and writes the application's values through one protocol. Threads can share it. */
interface Store {
  Outcome put(String name, byte[] value) throws InterruptedException;

  /** Reads a value that exists. */
  Outcome get(String name) throws InterruptedException;

  void close() throws InterruptedException;

  /** Returns once a further client has a connection, if clients do not share one. */
  default void connectNextClient() {}
}
