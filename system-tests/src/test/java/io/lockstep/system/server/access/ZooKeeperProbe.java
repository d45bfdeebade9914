package io.lockstep.system.server.access;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;

import io.lockstep.zookeeper.wire.OpCode;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.jspecify.annotations.Nullable;

/** A ZooKeeper session without credentials, which sends one example of each operation. */
final class ZooKeeperProbe implements AutoCloseable {
  private static final String PATH = "/probe";
  private static final int ANY_VERSION = -1;
  private static final int TIMEOUT_MILLIS = 40_000;
  private static final int NO_AUTH = KeeperException.Code.NOAUTH.intValue();
  private static final int ERROR_OFFSET = 12;
  private static final int EVENT_XID = -1;

  private final Socket socket;
  private int xid;

  ZooKeeperProbe(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(TIMEOUT_MILLIS);
    ConnectRequest connect = new ConnectRequest();
    connect.setTimeOut(TIMEOUT_MILLIS);
    connect.setPasswd(new byte[16]);
    exchange(connect);
  }

  /** The example of an operation; null if it names no node whose data it could show or change. */
  static @Nullable Record exampleOf(OpCode operation) {
    byte[] data = new byte[1];
    return switch (operation) {
      case CREATE, CREATE2 -> create(CreateMode.PERSISTENT);
      case CREATE_CONTAINER -> create(CreateMode.CONTAINER);
      case CREATE_TTL ->
          new CreateTTLRequest(
              PATH, data, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL.toFlag(), TIMEOUT_MILLIS);
      case DELETE -> new DeleteRequest(PATH, ANY_VERSION);
      case EXISTS, GET_DATA, GET_CHILDREN, GET_CHILDREN2 -> new GetDataRequest(PATH, false);
      case GET_ACL, GET_ALL_CHILDREN_NUMBER -> new GetACLRequest(PATH);
      case SET_DATA -> new SetDataRequest(PATH, data, ANY_VERSION);
      case SET_ACL -> new SetACLRequest(PATH, OPEN_ACL_UNSAFE, ANY_VERSION);
      case MULTI -> new MultiOperationRecord(List.of(Op.check(PATH, ANY_VERSION)));
      case MULTI_READ -> new MultiOperationRecord(List.of(Op.getData(PATH)));
      case ADD_WATCH -> new AddWatchRequest(PATH, 0);
      case SYNC, PING, RECONFIG, CHECK_WATCHES, REMOVE_WATCHES, SET_WATCHES, SET_WATCHES2 -> null;
      case CHECK, AUTH, SASL, GET_EPHEMERALS, WHO_AM_I, CLOSE_SESSION, UNKNOWN -> null;
    };
  }

  private static Record create(CreateMode mode) {
    return new CreateRequest(PATH, new byte[1], OPEN_ACL_UNSAFE, mode.toFlag());
  }

  /** Whether the request, or its only step, gets {@code NoAuth}. */
  boolean isRefused(OpCode operation, Record request) throws IOException {
    byte[] reply = exchange(new RequestHeader(++xid, operation.code()), request);
    return request instanceof MultiOperationRecord
        ? HexFormat.of().formatHex(reply).contains(Integer.toHexString(NO_AUTH))
        : ByteBuffer.wrap(reply).getInt(ERROR_OFFSET) == NO_AUTH;
  }

  private byte[] exchange(Record... records) throws IOException {
    ByteArrayOutputStream frame = new ByteArrayOutputStream();
    for (Record record : records) {
      record.serialize(BinaryOutputArchive.getArchive(frame), "");
    }
    socket.getOutputStream().write(ByteBuffer.allocate(4).putInt(frame.size()).array());
    frame.writeTo(socket.getOutputStream());
    DataInputStream in = new DataInputStream(socket.getInputStream());
    byte[] reply;
    do {
      reply = in.readNBytes(in.readInt());
    } while (ByteBuffer.wrap(reply).getInt() == EVENT_XID);
    return reply;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
