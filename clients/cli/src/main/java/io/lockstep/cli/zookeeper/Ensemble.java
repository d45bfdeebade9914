package io.lockstep.cli.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.zookeeper.ConnectString.Host;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SyncRequest;
import org.jspecify.annotations.Nullable;

/**
 * Reads from ZooKeeper, with many requests in flight. The replies come in the order of the
 * requests. If a server fails, the next one gets the open requests. For one thread.
 */
final class Ensemble implements AutoCloseable {
  private static final int GET_DATA = 4;
  private static final int GET_ACL = 6;
  private static final int GET_CHILDREN = 8;
  private static final int SYNC = 9;
  private static final int PING = 11;
  private static final int AUTH = 100;
  private static final int CLOSE = -11;
  private static final int PING_XID = -2;
  private static final int AUTH_XID = -4;
  private static final int AUTH_FAILED = -115;
  private static final int NEEDS_SASL = -124;

  private static final int REQUESTS_MAX = 256;

  /** The open requests fit into the buffers of the socket, so that no write blocks. */
  private static final int REQUEST_BYTES_MAX = 32 << 10;

  private static final int ATTEMPTS_MAX = 5;
  private static final long PAUSE_MILLIS = 200;

  // The record only carries the array, and is never compared.
  @SuppressWarnings("ArrayRecordComponent")
  private record Request(int xid, byte[] frame) {}

  private final List<Host> hosts;
  private final @Nullable SSLContext tls;
  private final List<String> credentials;
  private final @Nullable SaslCredentials sasl;
  private final int timeoutMillis;
  private final Deque<Request> open = new ArrayDeque<>();
  private int openBytes;
  private @Nullable ServerConnection connection;
  private int nextHost;
  private int lastXid;
  private long lastZxid;

  Ensemble(
      List<Host> hosts,
      @Nullable SSLContext tls,
      List<String> credentials,
      @Nullable SaslCredentials sasl,
      Duration timeout) {
    this.sasl = sasl;
    this.hosts = hosts;
    this.tls = tls;
    this.credentials = credentials;
    timeoutMillis = (int) Math.min(Integer.MAX_VALUE, Math.max(1, timeout.toMillis()));
  }

  /** Brings the server up to date, and returns the ensemble's zxid. No request may be open. */
  long sync() throws IOException, InterruptedException {
    send(SYNC, new SyncRequest("/"));
    receive();
    return lastZxid;
  }

  boolean hasRoom() {
    return open.size() < REQUESTS_MAX && openBytes < REQUEST_BYTES_MAX;
  }

  /** Asks for the data and then for the ACL. */
  void requestNode(String path) throws IOException {
    send(GET_DATA, new GetDataRequest(path, false));
    send(GET_ACL, new GetACLRequest(path));
  }

  void requestChildren(String path) throws IOException {
    send(GET_CHILDREN, new GetChildrenRequest(path, false));
  }

  private void send(int operation, Record body) throws IOException {
    lastXid = lastXid % Integer.MAX_VALUE + 1;
    byte[] frame = ServerConnection.frame(new RequestHeader(lastXid, operation), body);
    open.add(new Request(lastXid, frame));
    openBytes += frame.length;
    try {
      if (connection != null) {
        connection.write(frame);
      }
    } catch (IOException e) {
      disconnect();
    }
  }

  /** The reply to the oldest open request. Its error is one of the constants of {@link Reply}. */
  Reply receive() throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        Reply reply = read(connection == null ? connect() : connection, open.element().xid);
        openBytes -= open.remove().frame.length;
        return reply;
      } catch (IOException e) {
        disconnect();
        if (attempt == ATTEMPTS_MAX) {
          throw unreachable(causeOf(e));
        }
      }
    }
  }

  private Reply read(ServerConnection server, int xid) throws IOException {
    Reply reply = server.read();
    while (reply.header().getXid() == PING_XID) {
      reply = server.read();
    }
    if (reply.error() == AUTH_FAILED || reply.error() == NEEDS_SASL) {
      throw new CommandException(
          ExitStatus.NO_PERMISSION,
          "ZooKeeper demands other credentials. For SASL or Kerberos, give --zookeeper-jaas");
    }
    if (reply.error() != Reply.OK
        && reply.error() != Reply.NO_NODE
        && reply.error() != Reply.NO_AUTH) {
      throw new IOException("a request has failed with the error " + reply.error());
    }
    if (reply.header().getXid() != xid) {
      throw new IOException("a reply is out of order");
    }
    lastZxid = Math.max(lastZxid, reply.header().getZxid());
    return reply;
  }

  /** Tries each server at least once, and all of them until the timeout. */
  private ServerConnection connect() throws InterruptedException {
    long start = System.nanoTime();
    Map<Host, String> failures = new LinkedHashMap<>();
    while (true) {
      boolean mayRecover = false;
      for (int i = 0; i < hosts.size(); i++) {
        Host host = hosts.get(nextHost);
        nextHost = (nextHost + 1) % hosts.size();
        try {
          return connect(host);
        } catch (IOException e) {
          failures.put(host, host + ": " + causeOf(e));
          mayRecover |= !(e.getCause() instanceof CertificateException);
        }
      }
      if (!mayRecover || TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) > timeoutMillis) {
        throw unreachable(String.join("; ", failures.values()));
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
  }

  /** One name can stand for several servers. */
  private ServerConnection connect(Host host) throws IOException {
    IOException failure = new UnknownHostException();
    int share = Math.max(1, timeoutMillis / Math.min(3, hosts.size()));
    for (InetAddress address : InetAddress.getAllByName(host.name())) {
      try {
        ServerConnection server =
            ServerConnection.open(
                new InetSocketAddress(address, host.port()), tls, lastZxid, share);
        connection = server;
        if (sasl != null) {
          sasl.logIn(server, host.name());
        }
        resume(server);
        return server;
      } catch (IOException e) {
        disconnect();
        failure = e;
      }
    }
    throw failure;
  }

  private void resume(ServerConnection server) throws IOException {
    server.setTimeout(timeoutMillis);
    for (String one : credentials) {
      AuthPacket packet = new AuthPacket(0, "digest", one.getBytes(UTF_8));
      server.write(ServerConnection.frame(new RequestHeader(AUTH_XID, AUTH), packet));
      read(server, AUTH_XID);
    }
    for (Request request : open) {
      server.write(request.frame);
    }
  }

  /** How often to call {@link #ping} while the caller waits for something else. */
  long pingMillis() {
    return connection == null ? timeoutMillis : Math.max(1, connection.sessionMillis() / 3);
  }

  void ping() {
    sendAlone(PING_XID, PING);
  }

  private void sendAlone(int xid, int operation) {
    try {
      if (connection != null) {
        connection.write(ServerConnection.frame(new RequestHeader(xid, operation)));
        connection.flush();
      }
    } catch (IOException e) {
      disconnect();
    }
  }

  private static String causeOf(IOException failure) {
    if (failure instanceof UnknownHostException) {
      return "the name is unknown";
    }
    return failure.getMessage() == null ? "a reply is incomplete" : failure.getMessage();
  }

  private static CommandException unreachable(String cause) {
    return new CommandException(
        ExitStatus.UNREACHABLE,
        "cannot read from ZooKeeper ("
            + cause
            + "). Check CONNECT-STRING, the options for TLS, and that the ensemble has a leader");
  }

  private void disconnect() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }

  @Override
  public void close() {
    sendAlone(lastXid + 1, CLOSE);
    disconnect();
  }
}
