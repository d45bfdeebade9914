package io.lockstep.ops.rehearsal;

import com.google.protobuf.Message;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.net.SocketFactory;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * One blocking HTTP/2 connection to a node on this machine, for small gRPC calls. Like {@link
 * RehearsalClient}, it uses plain sockets. It drops all responses.
 */
final class RehearsalGrpcClient implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final int WINDOW_BYTES = 1 << 30;
  private static final short INITIAL_WINDOW_SIZE = 4;

  // The types and flags of frames, from RFC 9113.
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM = 1;
  private static final int ACK = 1;
  private static final int END_HEADERS = 4;

  private final Socket socket;
  private final DataInputStream input;
  private final DataOutputStream output;
  private int lastStream = -1;

  RehearsalGrpcClient(SocketFactory sockets, int port) throws IOException {
    socket = sockets.createSocket();
    if (socket instanceof SSLSocket secure) {
      SSLParameters parameters = secure.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {"h2"});
      secure.setSSLParameters(parameters);
    }
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
    input = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    output = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    output.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    ByteBuffer settings = ByteBuffer.allocate(6).putShort(INITIAL_WINDOW_SIZE).putInt(WINDOW_BYTES);
    write(SETTINGS, 0, 0, settings.array());
    write(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(WINDOW_BYTES).array());
  }

  /** Sends a request, and waits until its call has ended with any status. */
  void call(String method, Message request) throws IOException {
    send(method, request, END_STREAM);
    boolean ended = false;
    while (!ended) {
      int lengthAndType = input.readInt();
      int type = lengthAndType & 0xff;
      int flags = input.readUnsignedByte();
      int stream = input.readInt();
      input.skipNBytes(lengthAndType >>> 8);
      if (type == SETTINGS && flags != ACK) {
        write(SETTINGS, ACK, 0, new byte[0]);
      }
      boolean isLast = type == RST_STREAM || (type == HEADERS && (flags & END_STREAM) != 0);
      ended = stream == lastStream && isLast;
    }
  }

  /** Sends the first request of a stream, and leaves the stream open. */
  void beginStream(String method, Message request) throws IOException {
    send(method, request, 0);
  }

  private void send(String method, Message request, int flags) throws IOException {
    lastStream += 2;
    write(HEADERS, END_HEADERS, lastStream, headers(method));
    byte[] message = request.toByteArray();
    ByteBuffer frame = ByteBuffer.allocate(5 + message.length).put((byte) 0).putInt(message.length);
    write(DATA, flags, lastStream, frame.put(message).array());
    output.flush();
  }

  /** Encodes the headers as literals of HPACK. Each name and value has less than 127 bytes. */
  private byte[] headers(String method) {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    for (String header :
        List.of(
            ":method POST",
            ":scheme " + (socket instanceof SSLSocket ? "https" : "http"),
            ":path " + method,
            ":authority 127.0.0.1",
            "content-type application/grpc",
            "grpc-timeout 1H")) {
      block.write(0);
      for (String text : header.split(" ", 2)) {
        block.write(text.length());
        block.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
      }
    }
    return block.toByteArray();
  }

  private void write(int type, int flags, int stream, byte[] payload) throws IOException {
    output.writeInt((payload.length << 8) | type);
    output.writeByte(flags);
    output.writeInt(stream);
    output.write(payload);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
