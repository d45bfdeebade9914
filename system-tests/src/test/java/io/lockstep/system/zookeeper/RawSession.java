package io.lockstep.system.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.jute.BinaryInputArchive;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;

/**
 * One connection of a session. It shows each frame, and never pings or reconnects by itself. One
 * thread may send while another receives.
 */
public final class RawSession implements AutoCloseable {
  /** The longest timeout that a server grants by default. */
  public static final int TIMEOUT_MILLIS = 40_000;

  private static final int ANSWER_MILLIS = 90_000;
  private static final int EVENT_XID = -1;
  private static final int PING_XID = -2;
  private static final int AUTH_XID = -4;
  private static final int SET_WATCHES_XID = -8;

  private final Socket socket;
  private final DataInputStream input;
  private final ConnectResponse granted = new ConnectResponse();
  private final Queue<RequestHeader> unanswered = new ConcurrentLinkedQueue<>();
  private int lastXid;
  private long lastZxid;

  private RawSession(int port, long id, byte[] password, long lastZxid, int timeoutMillis)
      throws IOException {
    this(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
        ANSWER_MILLIS,
        new ConnectRequest(0, lastZxid, timeoutMillis, id, password, false));
  }

  private RawSession(InetSocketAddress server, int answerMillis, ConnectRequest handshake)
      throws IOException {
    this.lastZxid = handshake.getLastZxidSeen();
    socket = new Socket();
    try {
      socket.connect(server, answerMillis);
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(answerMillis);
      input = new DataInputStream(new BufferedInputStream(socket.getInputStream()));

      sendBytes(Request.frameOf(List.of(handshake)));
      granted.deserialize(new BinaryInputArchive(readFrame()), "");
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  public static RawSession open(int port) throws IOException {
    RawSession session = connect(port, 0, new byte[16], TIMEOUT_MILLIS);
    assertFalse(session.isExpired(), "the server has refused a new session");
    return session;
  }

  /** Opens a session whose calls fail after this time without a frame. */
  public static RawSession open(InetSocketAddress server, Duration silence) throws IOException {
    return new RawSession(
        server,
        (int) silence.toMillis(),
        new ConnectRequest(0, 0, TIMEOUT_MILLIS, 0, new byte[16], false));
  }

  /** Continues the session {@code id}, or opens one if that is 0. */
  public static RawSession connect(int port, long id, byte[] password, int timeoutMillis)
      throws IOException {
    return new RawSession(port, id, password, 0, timeoutMillis);
  }

  /** Closes this connection, and asks the server on {@code port} to continue the session. */
  public RawSession resume(int port) throws IOException {
    close();
    return new RawSession(port, id(), password(), lastZxid, TIMEOUT_MILLIS);
  }

  /** Whether the server has answered the handshake with the end of the session. */
  public boolean isExpired() {
    return granted.getTimeOut() == 0;
  }

  public long id() {
    return granted.getSessionId();
  }

  public byte[] password() {
    return granted.getPasswd();
  }

  /** The highest zxid in the header of a reply. */
  public long lastZxid() {
    return lastZxid;
  }

  public void send(Request request) throws IOException {
    send(List.of(request));
  }

  /** Sends the requests at once, without waiting for replies. */
  public void send(List<Request> requests) throws IOException {
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    for (Request request : requests) {
      int xid =
          switch (request.type()) {
            case OpCode.ping -> PING_XID;
            case OpCode.auth -> AUTH_XID;
            case OpCode.setWatches, OpCode.setWatches2 -> SET_WATCHES_XID;
            default -> ++lastXid;
          };
      if (xid != PING_XID) {
        unanswered.add(new RequestHeader(xid, request.type()));
      }
      frames.writeBytes(request.toBytes(xid));
    }
    sendBytes(frames.toByteArray());
  }

  public void sendBytes(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  /**
   * Waits for the next frame. Fails if a reply other than that of a ping is out of order.
   *
   * @throws EOFException or {@link SocketException} if the server has closed the connection
   */
  public Frame receive() throws IOException {
    DataInputStream frame = readFrame();
    ReplyHeader header = new ReplyHeader();
    header.deserialize(new BinaryInputArchive(frame), "");
    if (header.getXid() == EVENT_XID) {
      return Frame.read(OpCode.notification, header, frame);
    } else if (header.getXid() == PING_XID) {
      return Frame.read(OpCode.ping, header, frame);
    }
    RequestHeader request = unanswered.remove();
    assertEquals(request.getXid(), header.getXid(), "the xid of the next reply");
    if (header.getXid() != SET_WATCHES_XID) { // Lockstep answers that with the old zxid.
      lastZxid = Math.max(lastZxid, header.getZxid());
    }
    return Frame.read(request.getType(), header, frame);
  }

  /** The next frame, or nothing if the server has closed the connection. */
  public Optional<Frame> receiveUnlessClosed() throws IOException {
    try {
      return Optional.of(receive());
    } catch (EOFException | SocketException closed) {
      return Optional.empty();
    }
  }

  /** Sends the requests at once. Returns their replies, and the events up to the last reply. */
  public List<Frame> exchange(List<Request> requests) throws IOException {
    send(requests);
    List<Frame> frames = new ArrayList<>();
    for (int replies = 0; replies < requests.size(); ) {
      frames.add(receive());
      replies += frames.getLast().isEvent() ? 0 : 1;
    }
    return frames;
  }

  /** Returns the reply, and skips the events before it. */
  public Frame call(Request request) throws IOException {
    return exchange(List.of(request)).getLast();
  }

  /** Like {@link #call}, but fails unless the request and all its steps succeed. */
  public Frame require(Request request) throws IOException {
    Frame reply = call(request);
    assertEquals(Code.OK, reply.outcome(), Request.nameOf(request.type()));
    return reply;
  }

  private DataInputStream readFrame() throws IOException {
    byte[] frame = new byte[input.readInt()];
    input.readFully(frame);
    return new DataInputStream(new ByteArrayInputStream(frame));
  }

  /** Closes the connection. The session stays until its timeout. */
  @Override
  public void close() throws IOException {
    socket.close();
  }
}
