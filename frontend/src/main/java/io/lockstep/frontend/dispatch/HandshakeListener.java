package io.lockstep.frontend.dispatch;

import io.lockstep.frontend.server.HttpLoop;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Waits for the end of a TLS handshake, and logs the reason if it failed. */
final class HandshakeListener extends ChannelInboundHandlerAdapter {
  /**
   * The TLS alerts with which clients reject a certificate. The JDK writes their names in lower
   * case, BoringSSL in upper case.
   */
  private static final Pattern CERTIFICATE_REJECTED =
      Pattern.compile(
          "unknown_ca|(bad|unsupported)_certificate|certificate_(unknown|expired)",
          Pattern.CASE_INSENSITIVE);

  private final HttpLoop loop;
  private final String address;
  private final Runnable whenDone;
  private boolean succeeded;

  /**
   * Creates the listener of one handshake.
   *
   * @param address the address of the client
   * @param whenDone runs when the handshake has succeeded
   */
  HandshakeListener(HttpLoop loop, String address, Runnable whenDone) {
    this.loop = loop;
    this.address = address;
    this.whenDone = whenDone;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent completion) {
      if (completion.isSuccess()) {
        succeeded = true;
        whenDone.run();
      } else if (completion.cause() instanceof SSLException failure) {
        loop.log().client(address, reason(failure), loop.sweptNanos());
      }
    } else if (event instanceof SslCloseCompletionEvent) {
      // The client has stopped sending. Close the connection, as happens without TLS.
      var _ = context.close();
    }
    context.fireUserEventTriggered(event);
  }

  /** Ignores errors after a failed handshake, which is already logged and disconnected. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (succeeded) {
      context.fireExceptionCaught(cause);
    }
  }

  private static String reason(SSLException failure) {
    String message = "";
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      message = cause.getMessage() == null ? message : cause.getMessage();
    }
    return CERTIFICATE_REJECTED.matcher(message).find()
        ? "does not accept this node's certificate ("
            + message
            + "): it needs the ca.crt of this cluster, and the certificate must name the host in"
            + " its URL: lockstep certs node ID --host HOST"
        : "could not begin TLS (" + message + "): this port speaks TLS 1.2 and 1.3";
  }
}
