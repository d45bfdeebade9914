package io.lockstep.raft.tls;

/** The TLS implementation that encrypts connections. */
public enum TlsEngine {
  /** BoringSSL if its native library can be loaded, and otherwise {@link #JAVA}. */
  FASTEST,

  /** The TLS implementation of the JDK. */
  JAVA
}
