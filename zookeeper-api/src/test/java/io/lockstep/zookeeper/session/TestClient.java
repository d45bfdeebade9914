package io.lockstep.zookeeper.session;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockstep.zookeeper.wire.OpCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SyncRequest;

/** A client, and the socket of its connection. */
final class TestClient implements Wire {
  static final int EVENT = -1;
  static final int PING = -2;
  private static final int LONG_TIMEOUT_MILLIS = 600_000;

  /** A request without its xid. */
  record Call(int code, List<Record> fields) {
    Call(OpCode operation, Record... fields) {
      this(operation.code(), List.of(fields));
    }
  }

  /** A reply or an event. */
  record Reply(int xid, long zxid, int error, ByteBuffer body) {
    String text() {
      byte[] bytes = new byte[body.getInt()];
      body.get(bytes);
      return new String(bytes, StandardCharsets.UTF_8);
    }

    /** The type and the path of an event, or the xid of a reply. */
    String summary() {
      return xid == EVENT
          ? List.of("CREATED", "DELETED", "DATA_CHANGED", "CHILDREN_CHANGED")
                  .get(body.getInt(0) - 1)
              + " "
              + new Reply(0, 0, 0, body.duplicate().position(8)).text()
          : "reply " + xid;
    }
  }

  final TestLoop loop;
  final ClientConnection connection;
  final Queue<ByteBuffer> frames = new ArrayDeque<>();
  long session;
  byte[] password = new byte[16];
  int timeoutMillis;
  boolean closed;
  boolean reading = true;

  /** Whether the client reads nothing, so that the next write fills the socket. */
  boolean stalls;

  /** Whether the client only counts its events. */
  boolean dropsEvents;

  long events;
  private ByteBuffer unread = ByteBuffer.allocate(0);
  private boolean full;
  private int xid;

  TestClient(TestLoop loop) {
    this.loop = loop;
    connection =
        loop.sessions.accept(
            this, new Peer("10.0.0.1", 5_000, 2_181, null, "", /* isLocal= */ false));
  }

  static TestClient open(TestLoop loop) {
    return open(loop, LONG_TIMEOUT_MILLIS);
  }

  static TestClient open(TestLoop loop, int timeoutMillis) {
    return new TestClient(loop).hello(0, timeoutMillis, 0, new byte[16]).awaitSession();
  }

  TestClient resumeAt(TestLoop other) {
    return new TestClient(other).hello(0, timeoutMillis, session, password).awaitSession();
  }

  TestClient hello(long zxid, int timeout, long id, byte[] secret) {
    connection.received(frame(List.of(new ConnectRequest(0, zxid, timeout, id, secret, false))));
    return this;
  }

  TestClient awaitSession() {
    ByteBuffer frame = nextFrame();
    timeoutMillis = frame.getInt(4);
    session = frame.getLong(8);
    frame.get(20, password);
    return this;
  }

  static Call newNode(String path, int flags) {
    return new Call(
        OpCode.CREATE, new CreateRequest(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, flags));
  }

  static Call set(String path, int bytes) {
    return new Call(OpCode.SET_DATA, new SetDataRequest(path, new byte[bytes], -1));
  }

  static Call delete(String path) {
    return new Call(OpCode.DELETE, new DeleteRequest(path, -1));
  }

  static Call read(OpCode operation, String path, boolean watch) {
    return new Call(operation, new GetDataRequest(path, watch));
  }

  static Call addWatch(String path, boolean recursive) {
    return new Call(OpCode.ADD_WATCH, new AddWatchRequest(path, recursive ? 1 : 0));
  }

  static Call multi(OpCode operation, List<Call> steps) {
    List<Record> fields = new ArrayList<>();
    for (Call step : steps) {
      fields.add(new MultiHeader(step.code, false, -1));
      fields.addAll(step.fields);
    }
    fields.add(new MultiHeader(-1, true, -1));
    return new Call(operation.code(), fields);
  }

  static byte[] frame(List<Record> records) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      BinaryOutputArchive archive = BinaryOutputArchive.getArchive(out);
      for (Record record : records) {
        record.serialize(archive, "");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ByteBuffer.allocate(4 + out.size()).putInt(out.size()).put(out.toByteArray()).array();
  }

  /** Sends the requests in one piece. */
  void send(List<Call> calls) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (Call call : calls) {
      Record header = new RequestHeader(call.code == OpCode.PING.code() ? PING : ++xid, call.code);
      all.writeBytes(frame(Stream.concat(Stream.of(header), call.fields.stream()).toList()));
    }
    connection.received(all.toByteArray());
  }

  void send(Call... calls) {
    send(List.of(calls));
  }

  void ping() {
    send(new Call(OpCode.PING));
  }

  Reply call(Call call) {
    send(call);
    return next();
  }

  Reply next() {
    ByteBuffer frame = nextFrame();
    return new Reply(frame.getInt(), frame.getLong(), frame.getInt(), frame.slice());
  }

  List<String> summaries(int count) {
    return Stream.generate(this::next).limit(count).map(Reply::summary).toList();
  }

  /** All events up to now. */
  List<String> seen() {
    send(new Call(OpCode.SYNC, new SyncRequest("/")));
    return Stream.generate(this::next)
        .takeWhile(reply -> reply.xid == EVENT)
        .map(Reply::summary)
        .toList();
  }

  void awaitClosed() {
    loop.until("the connection is closed", () -> closed);
  }

  void resumeReading() {
    stalls = false;
    full = false;
    connection.drained();
  }

  /** All that the node has sent, if that is no frame. */
  String rawText() {
    return StandardCharsets.UTF_8.decode(unread).toString();
  }

  private ByteBuffer nextFrame() {
    loop.until("a frame", () -> closed || !frames.isEmpty());
    assertFalse(frames.isEmpty(), () -> "closed: " + loop.log);
    return frames.remove();
  }

  @Override
  public void write(byte[] bytes) {
    assertFalse(full || closed);
    full = stalls;
    unread = ByteBuffer.allocate(unread.remaining() + bytes.length).put(unread).put(bytes).flip();
    while (unread.remaining() >= 4 && unread.remaining() - 4 >= unread.getInt(unread.position())) {
      int length = unread.getInt();
      ByteBuffer frame = unread.slice(unread.position(), length);
      unread.position(unread.position() + length);
      boolean isEvent = frame.getInt(0) == EVENT;
      events += isEvent ? 1 : 0;
      if (!isEvent || !dropsEvents) {
        frames.add(frame);
      }
    }
  }

  @Override
  public boolean isFull() {
    return full;
  }

  @Override
  public void setReading(boolean wanted) {
    reading = wanted;
  }

  @Override
  public void close() {
    closed = true;
  }
}
