package io.lockstep.raft.peer;

import io.lockstep.raft.tls.TlsEngine;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;

/** Chooses the implementation of TLS in Netty. */
public final class TlsProvider {
  private TlsProvider() {}

  /** Returns the Netty provider that implements {@code engine} on this system. */
  public static SslProvider of(TlsEngine engine) {
    return switch (engine) {
      case FASTEST -> OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
      case JAVA -> SslProvider.JDK;
    };
  }
}
