package io.lockstep.zookeeper.fuzz;

import io.lockstep.zookeeper.sim.Frames;
import io.lockstep.zookeeper.wire.OpCode;
import io.lockstep.zookeeper.wire.Replies;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.jute.Record;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;

/** The bytes of whole connections: one for each operation, and some that get no session. */
final class FrameSeeds {
  private static final byte[] DATA = {1, 2};
  private static final byte[] PASSWORD = new byte[Replies.PASSWORD_BYTES];
  private static final byte[] HELLO = Frames.hello(0, 4_000, 0, PASSWORD);
  private static final List<String> PATHS = List.of("/a", "/b");
  private static final List<ACL> ACLS =
      List.of(
          new ACL(31, new Id("ip", "10.0.0.0/8")),
          new ACL(1, new Id("digest", "u:hash")),
          new ACL(1, new Id("x509", "CN=a")));

  private FrameSeeds() {}

  static List<byte[]> all() {
    List<byte[]> seeds = new ArrayList<>(Stream.of(OpCode.values()).map(FrameSeeds::of).toList());
    seeds.add(Frames.hello(1, 4_000, 7, PASSWORD));
    Stream.of("ruok", "srvr", "mntr", "conf", "isro")
        .forEach(word -> seeds.add(word.getBytes(StandardCharsets.UTF_8)));
    return seeds;
  }

  /** A connection that creates and watches a node, and then sends the operation. */
  static byte[] of(OpCode operation) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes(HELLO);
    bytes.writeBytes(
        Frames.request(1, OpCode.CREATE, new CreateRequest("/a", DATA, Frames.OPEN, 0)));
    bytes.writeBytes(Frames.request(2, OpCode.GET_DATA, new GetDataRequest("/a", true)));
    bytes.writeBytes(Frames.request(3, operation, body(operation).toArray(Record[]::new)));
    return bytes.toByteArray();
  }

  private static List<Record> body(OpCode operation) {
    return switch (operation) {
      case CREATE -> List.of(new CreateRequest("/a/e", DATA, Frames.OPEN, 3));
      case CREATE2 -> List.of(new CreateRequest("/a/b", null, ACLS, 0));
      case CREATE_CONTAINER -> List.of(new CreateRequest("/c", DATA, Frames.OPEN, 4));
      case CREATE_TTL -> List.of(new CreateTTLRequest("/t", DATA, Frames.OPEN, 5, 100));
      case DELETE -> List.of(new DeleteRequest("/a", 0));
      case SET_DATA -> List.of(new SetDataRequest("/a", DATA, -1));
      case SET_ACL -> List.of(new SetACLRequest("/a", ACLS, 0));
      case CHECK -> List.of(new CheckVersionRequest("/a", 0));
      case EXISTS, GET_DATA, GET_CHILDREN, GET_CHILDREN2 -> List.of(new GetDataRequest("/a", true));
      case GET_ACL, SYNC, GET_EPHEMERALS, GET_ALL_CHILDREN_NUMBER ->
          List.of(new GetACLRequest("/a"));
      case MULTI ->
          steps(
              OpCode.CHECK,
              OpCode.SET_DATA,
              OpCode.CREATE_TTL,
              OpCode.DELETE,
              OpCode.CREATE_CONTAINER);
      case MULTI_READ -> steps(OpCode.GET_DATA, OpCode.GET_CHILDREN);
      case ADD_WATCH -> List.of(new AddWatchRequest("/", 1));
      case CHECK_WATCHES, REMOVE_WATCHES -> List.of(new CheckWatchesRequest("/a", 3));
      case SET_WATCHES -> List.of(new SetWatches(0, PATHS, PATHS, PATHS));
      case SET_WATCHES2 -> List.of(new SetWatches2(0, PATHS, PATHS, PATHS, PATHS, PATHS));
      case AUTH -> List.of(new AuthPacket(0, "digest", "u:p".getBytes(StandardCharsets.UTF_8)));
      case SASL -> List.of(new GetSASLRequest(DATA));
      case RECONFIG -> List.of(new ReconfigRequest("", "1", "", -1));
      case PING, WHO_AM_I, CLOSE_SESSION, UNKNOWN -> List.of();
    };
  }

  private static List<Record> steps(OpCode... operations) {
    List<Record> records = new ArrayList<>();
    for (OpCode operation : operations) {
      records.add(Frames.step(operation));
      // An earlier step has written the node, so its deletion names no version.
      records.addAll(
          operation == OpCode.DELETE ? List.of(new DeleteRequest("/a", -1)) : body(operation));
    }
    records.add(Frames.END_OF_STEPS);
    return records;
  }
}
