package io.lockstep.system.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetDataRequest;
import org.jspecify.annotations.Nullable;

/**
 * A request in ZooKeeper's protocol. Unlike Apache's client, it may be invalid.
 *
 * @param records the records after the header
 */
public record Request(int type, List<Record> records) {
  public static final int ANY_VERSION = -1;

  public static Request of(int type, Record... records) {
    return new Request(type, List.of(records));
  }

  /** A {@code multi} or a {@code multiRead}. */
  public static Request ofSteps(int type, List<Request> steps) {
    List<Record> records = new ArrayList<>();
    for (Request step : steps) {
      records.add(new MultiHeader(step.type, false, -1));
      records.addAll(step.records);
    }
    records.add(new MultiHeader(-1, true, -1));
    return new Request(type, records);
  }

  public static Request create(String path, CreateMode mode) {
    return create(path, mode, new byte[0], Ids.OPEN_ACL_UNSAFE);
  }

  public static Request create(String path, CreateMode mode, byte[] data, List<ACL> acl) {
    int type = mode.isContainer() ? OpCode.createContainer : OpCode.create2;
    return of(type, new CreateRequest(path, data, acl, mode.toFlag()));
  }

  public static Request createWithTtl(String path, long ttlMillis) {
    int flags = CreateMode.PERSISTENT_WITH_TTL.toFlag();
    return of(
        OpCode.createTTL,
        new CreateTTLRequest(path, new byte[0], Ids.OPEN_ACL_UNSAFE, flags, ttlMillis));
  }

  public static Request delete(String path) {
    return of(OpCode.delete, new DeleteRequest(path, ANY_VERSION));
  }

  public static Request setData(String path, byte @Nullable [] data, int version) {
    return of(OpCode.setData, new SetDataRequest(path, data, version));
  }

  public static Request exists(String path, boolean watch) {
    return of(OpCode.exists, new ExistsRequest(path, watch));
  }

  public static Request getData(String path, boolean watch) {
    return of(OpCode.getData, new GetDataRequest(path, watch));
  }

  public static Request getChildren(String path, boolean watch) {
    return of(OpCode.getChildren, new GetChildrenRequest(path, watch));
  }

  public static Request addWatch(String path, AddWatchMode mode) {
    return of(OpCode.addWatch, new AddWatchRequest(path, mode.getMode()));
  }

  public static Request auth(String scheme, String credentials) {
    return of(OpCode.auth, new AuthPacket(0, scheme, credentials.getBytes(UTF_8)));
  }

  /** The frame, with its length. */
  public byte[] toBytes(int xid) throws IOException {
    List<Record> all = new ArrayList<>(List.of(new RequestHeader(xid, type)));
    all.addAll(records);
    return frameOf(all);
  }

  static byte[] frameOf(List<Record> records) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BinaryOutputArchive archive = BinaryOutputArchive.getArchive(bytes);
    archive.writeInt(0, "length");
    for (Record record : records) {
      record.serialize(archive, "");
    }
    byte[] frame = bytes.toByteArray();
    ByteBuffer.wrap(frame).putInt(frame.length - Integer.BYTES);
    return frame;
  }

  /** The name of an operation in {@link OpCode}. */
  static String nameOf(int type) {
    return org.apache.zookeeper.server.Request.op2String(type);
  }

  @Override
  public String toString() {
    return nameOf(type) + " " + records.toString().replace("\n", "");
  }
}
