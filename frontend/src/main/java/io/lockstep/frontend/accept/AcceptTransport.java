package io.lockstep.frontend.accept;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.InternetProtocolFamily;
import io.netty.util.NetUtil;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.datagram.DatagramSocketOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TcpConfig;
import io.vertx.core.spi.transport.Transport;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Gives a port its {@link PortAcceptor} and socket options before it listens, for which Vert.x has
 * no other hook. Everything else comes from another transport.
 */
public class AcceptTransport implements Transport, io.vertx.core.transport.Transport {
  /**
   * A client's socket takes no further segment while the kernel has this much to send. A container
   * is charged for that memory, and a client that stops reading would tie up megabytes. Data in
   * flight does not count, so a long link stays full.
   */
  private static final long KERNEL_UNSENT_BYTES = 16 << 10;

  private final String name;
  private final Transport transport;

  public AcceptTransport(io.vertx.core.transport.Transport other) {
    this.name = other.name();
    this.transport = other.implementation();
  }

  /** The native transport, or Java's if the native one is not available. */
  public static io.vertx.core.transport.Transport preferred() {
    var preferred = io.vertx.core.transport.Transport.nativeTransport();
    return preferred != null && preferred.available() ? preferred : NIO;
  }

  @Override
  public EventLoopGroup eventLoopGroup(int type, int count, ThreadFactory threads, int ioRatio) {
    return transport.eventLoopGroup(type, count, threads, ioRatio);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public boolean available() {
    return transport.isAvailable();
  }

  @Override
  public @Nullable Throwable unavailabilityCause() {
    return transport.unavailabilityCause();
  }

  @Override
  public Transport implementation() {
    return this;
  }

  @Override
  public boolean supportsDomainSockets() {
    return transport.supportsDomainSockets();
  }

  @Override
  public boolean supportFileRegion() {
    return transport.supportFileRegion();
  }

  @Override
  public java.net.SocketAddress convert(SocketAddress address) {
    return transport.convert(address);
  }

  @Override
  public SocketAddress convert(java.net.SocketAddress address) {
    return transport.convert(address);
  }

  @Override
  public IoHandlerFactory ioHandlerFactory() {
    return transport.ioHandlerFactory();
  }

  @Override
  public ChannelFactory<? extends DatagramChannel> datagramChannelFactory() {
    return transport.datagramChannelFactory();
  }

  @Override
  @SuppressWarnings("deprecation") // The interface of Vert.x has this parameter.
  public DatagramChannel datagramChannel(InternetProtocolFamily family) {
    return transport.datagramChannel(family);
  }

  @Override
  public ChannelFactory<? extends Channel> channelFactory(boolean domainSocket) {
    return transport.channelFactory(domainSocket);
  }

  @Override
  public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean domainSocket) {
    return transport.serverChannelFactory(domainSocket);
  }

  @Override
  public void configure(DatagramChannel channel, DatagramSocketOptions options) {
    transport.configure(channel, options);
  }

  @Override
  public void configure(TcpConfig options, boolean domainSocket, Bootstrap bootstrap) {
    transport.configure(options, domainSocket, bootstrap);
  }

  @Override
  public void configure(TcpConfig options, boolean domainSocket, ServerBootstrap bootstrap) {
    transport.configure(options, domainSocket, bootstrap);
    Context listener = Vertx.currentContext();
    if (listener != null && listener.get(AcceptGate.class) instanceof AcceptGate gate) {
      Object backlog = bootstrap.config().options().get(ChannelOption.SO_BACKLOG);
      bootstrap.handler(
          new PortAcceptor(gate, backlog instanceof Integer own ? own : NetUtil.SOMAXCONN));
      if (!domainSocket && name.equals("epoll")) {
        bootstrap.childOption(EpollChannelOption.TCP_NOTSENT_LOWAT, KERNEL_UNSENT_BYTES);
      }
    }
  }
}
