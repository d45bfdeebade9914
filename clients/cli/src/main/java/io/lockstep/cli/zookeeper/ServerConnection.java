package io.lockstep.cli.zookeeper;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Text;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ConnectRequest;
import org.jspecify.annotations.Nullable;

/** A socket to one server of ZooKeeper, with a session of its own. For one thread. */
final class ServerConnection implements AutoCloseable {
  private static final int SESSION_MILLIS = 30_000;
  private static final int HANDSHAKE_BYTES_MAX = 1 << 10;
  private static final int BUFFER_BYTES = 64 << 10;

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;
  private int sessionMillis;

  private ServerConnection(Socket socket) throws IOException {
    this.socket = socket;
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
    out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES));
  }

  /** Opens a session. A server refuses it if it has not reached {@code lastZxid}. */
  static ServerConnection open(
      InetSocketAddress address, @Nullable SSLContext tls, long lastZxid, int timeoutMillis)
      throws IOException {
    return open(address, tls, lastZxid, timeoutMillis, SESSION_MILLIS);
  }

  static ServerConnection open(
      InetSocketAddress address,
      @Nullable SSLContext tls,
      long lastZxid,
      int timeoutMillis,
      int sessionMillis)
      throws IOException {
    Socket plain = new Socket();
    try {
      plain.connect(address, timeoutMillis);
      plain.setSoTimeout(timeoutMillis);
      plain.setTcpNoDelay(true);
      ServerConnection connection =
          new ServerConnection(tls == null ? plain : secure(plain, address, tls));
      connection.handshake(lastZxid, sessionMillis);
      return connection;
    } catch (IOException e) {
      plain.close();
      throw e;
    }
  }

  private static Socket secure(Socket plain, InetSocketAddress address, SSLContext tls)
      throws IOException {
    SSLSocket socket =
        (SSLSocket)
            tls.getSocketFactory()
                .createSocket(plain, address.getHostString(), address.getPort(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  private void handshake(long lastZxid, int wantedMillis) throws IOException {
    write(
        frame(
            new ConnectRequest(
                /* protocolVersion= */ 0,
                lastZxid,
                wantedMillis,
                /* sessionId= */ 0,
                /* passwd= */ new byte[16],
                /* readOnly= */ false)));
    int length = readLength();
    if (length > HANDSHAKE_BYTES_MAX) {
      throw new IOException("the port does not speak ZooKeeper's protocol, or it needs TLS");
    }
    // The record of the response needs a last byte that not every server sends.
    InputArchive response = Reply.archive(readBytes(length));
    response.readInt("protocolVersion");
    sessionMillis = response.readInt("timeOut");
    if (sessionMillis <= 0) {
      throw new IOException("the server has refused a ZooKeeper session");
    }
  }

  static byte[] frame(Record... parts) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BinaryOutputArchive archive = BinaryOutputArchive.getArchive(bytes);
    for (Record part : parts) {
      part.serialize(archive, "");
    }
    return bytes.toByteArray();
  }

  int sessionMillis() {
    return sessionMillis;
  }

  void setTimeout(int millis) throws IOException {
    socket.setSoTimeout(millis);
  }

  /** The frame is sent by {@link #flush}, or before a read waits. */
  void write(byte[] frame) throws IOException {
    out.writeInt(frame.length);
    out.write(frame);
  }

  void flush() throws IOException {
    out.flush();
  }

  Reply read() throws IOException {
    int length = readLength();
    if (length > Runtime.getRuntime().maxMemory() / 3) {
      throw CommandException.refused(
          "a reply of ZooKeeper has "
              + Text.size(length)
              + ": give the command three times that heap, with -Xmx in JAVA_TOOL_OPTIONS");
    }
    return Reply.of(readBytes(length));
  }

  private int readLength() throws IOException {
    if (in.available() < Integer.BYTES) {
      flush();
    }
    try {
      int length = in.readInt();
      return length < 0 ? Integer.MAX_VALUE : length;
    } catch (EOFException e) {
      throw new IOException("the server has closed the connection", e);
    }
  }

  private byte[] readBytes(int length) throws IOException {
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }

  @Override
  public void close() {
    try (Socket closed = socket) {
      closed.setSoTimeout(1); // The end of TLS would wait for a silent server.
    } catch (IOException ignored) {
      // The socket was closed before.
    }
  }
}
