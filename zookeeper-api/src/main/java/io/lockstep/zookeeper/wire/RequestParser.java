package io.lockstep.zookeeper.wire;

import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.zookeeper.wire.ClientRequest.ReadNode;
import io.lockstep.zookeeper.wire.ClientRequest.Restored;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.jspecify.annotations.Nullable;

/** Parses a frame without its length. As in ZooKeeper, bytes behind a request are ignored. */
public final class RequestParser {
  /** As many as fit into a frame of the default size, so a larger frame makes no more objects. */
  private static final int TEXTS_MAX = FrameReader.FRAME_BYTES_MAX / Integer.BYTES;

  private final BinaryInputArchive in;
  private int texts;
  private int items;

  private RequestParser(byte[] frame) {
    // The archive allocates a declared length before it reads, so the frame is its limit.
    in =
        new BinaryInputArchive(
            new DataInputStream(new ByteArrayInputStream(frame)), frame.length, 0) {
          @Override
          public @Nullable String readString(String tag) throws IOException {
            if (++texts > TEXTS_MAX) {
              throw new IOException("too many texts");
            }
            return super.readString(tag);
          }
        };
  }

  /** Parses the first frame of a connection. */
  public static Hello hello(byte[] frame) throws BadFrame {
    BinaryInputArchive in = new RequestParser(frame).in;
    try {
      in.readInt("protocolVersion");
      long lastZxid = in.readLong("lastZxidSeen");
      int timeout = in.readInt("timeOut");
      long session = in.readLong("sessionId");
      Bytes password = Objects.requireNonNullElse(bytes(in.readBuffer("passwd")), Bytes.EMPTY);
      int length = 3 * Integer.BYTES + 2 * Long.BYTES + password.length();
      return new Hello(lastZxid, timeout, session, password, frame.length > length);
    } catch (IOException e) {
      throw new BadFrame("a first frame that is no handshake of ZooKeeper's protocol");
    }
  }

  /** Parses a later frame. */
  public static Packet packet(byte[] frame) throws BadFrame {
    RequestParser parser = new RequestParser(frame);
    OpCode operation = OpCode.UNKNOWN;
    try {
      RequestHeader header = parser.read(new RequestHeader());
      operation = OpCode.of(header.getType());
      ClientRequest request = parser.request(operation, header.getType());
      return new Packet(header.getXid(), operation, request, parser.items);
    } catch (IOException e) {
      if (parser.texts > TEXTS_MAX) {
        throw new BadFrame("a request with more than " + TEXTS_MAX + " paths and ids: split it");
      }
      throw new BadFrame("a request that ends too early, of the operation " + operation.text());
    }
  }

  private ClientRequest request(OpCode operation, int code) throws IOException, BadFrame {
    return switch (operation) {
      case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL, DELETE, SET_DATA ->
          new ClientRequest.Write(TreeWrite.of(step(operation)), List.of(operation));
      case SET_ACL -> {
        SetACLRequest set = read(new SetACLRequest());
        TreeStep step =
            new TreeStep.SetAcl(text(set.getPath()), acl(set.getAcl()), set.getVersion());
        yield new ClientRequest.Write(TreeWrite.of(step), List.of(operation));
      }
      case MULTI -> multi();
      case EXISTS, GET_DATA, GET_CHILDREN, GET_CHILDREN2 -> readNode(operation);
      case GET_ACL, GET_ALL_CHILDREN_NUMBER -> new ReadNode(operation, path(), false);
      case MULTI_READ -> multiRead();
      case GET_EPHEMERALS -> new ClientRequest.GetEphemerals(path());
      case SYNC -> new ClientRequest.Sync(path());
      case WHO_AM_I -> new ClientRequest.WhoAmI();
      case ADD_WATCH -> addWatch(read(new AddWatchRequest()));
      case CHECK_WATCHES, REMOVE_WATCHES -> {
        CheckWatchesRequest find = read(new CheckWatchesRequest());
        yield new ClientRequest.FindWatches(
            kinds(find.getType()), text(find.getPath()), operation == OpCode.REMOVE_WATCHES);
      }
      case SET_WATCHES -> {
        SetWatches set = read(new SetWatches());
        yield restore(
            new SetWatches2(
                set.getRelativeZxid(),
                set.getDataWatches(),
                set.getExistWatches(),
                set.getChildWatches(),
                null,
                null));
      }
      case SET_WATCHES2 -> restore(read(new SetWatches2()));
      case AUTH -> {
        AuthPacket auth = read(new AuthPacket());
        yield new ClientRequest.Auth(text(auth.getScheme()), bytes(auth.getAuth()));
      }
      case PING -> new ClientRequest.Ping();
      case CLOSE_SESSION -> new ClientRequest.Close();
      case SASL ->
          new ClientRequest.Sasl(
              Objects.requireNonNullElse(bytes(in.readBuffer("token")), Bytes.EMPTY));
      case RECONFIG, CHECK, UNKNOWN -> new ClientRequest.Unsupported(code);
    };
  }

  private ClientRequest multi() throws IOException, BadFrame {
    List<TreeStep> steps = new ArrayList<>();
    List<OpCode> operations = new ArrayList<>();
    for (OpCode next = nextStep(); next != null; next = nextStep()) {
      operations.add(next);
      steps.add(step(next));
    }
    return new ClientRequest.Write(new TreeWrite(steps), operations);
  }

  private ClientRequest multiRead() throws IOException, BadFrame {
    List<ReadNode> reads = new ArrayList<>();
    for (OpCode next = nextStep(); next != null; next = nextStep()) {
      if (next != OpCode.GET_DATA && next != OpCode.GET_CHILDREN) {
        throw new BadFrame("a multi_read with the operation " + next.text());
      }
      reads.add(readNode(next));
    }
    return new ClientRequest.MultiRead(reads);
  }

  /** Null after the last step. */
  private @Nullable OpCode nextStep() throws IOException {
    MultiHeader header = read(new MultiHeader());
    items++;
    return header.getDone() ? null : OpCode.of(header.getType());
  }

  private TreeStep step(OpCode operation) throws IOException, BadFrame {
    return switch (operation) {
      case CREATE, CREATE2, CREATE_CONTAINER -> {
        CreateRequest create = read(new CreateRequest());
        yield new TreeStep.Create(
            text(create.getPath()),
            bytes(create.getData()),
            acl(create.getAcl()),
            flags(operation, create.getFlags()));
      }
      case CREATE_TTL -> {
        CreateTTLRequest create = read(new CreateTTLRequest());
        yield new TreeStep.Create(
            text(create.getPath()),
            bytes(create.getData()),
            acl(create.getAcl()),
            create.getFlags(),
            create.getTtl());
      }
      case DELETE -> {
        DeleteRequest delete = read(new DeleteRequest());
        yield new TreeStep.Delete(text(delete.getPath()), delete.getVersion());
      }
      case SET_DATA -> {
        SetDataRequest set = read(new SetDataRequest());
        yield new TreeStep.SetData(text(set.getPath()), bytes(set.getData()), set.getVersion());
      }
      case CHECK -> {
        CheckVersionRequest check = read(new CheckVersionRequest());
        yield new TreeStep.Check(text(check.getPath()), check.getVersion());
      }
      default -> throw new BadFrame("a multi with the operation " + operation.text());
    };
  }

  /** In ZooKeeper the operation makes a container, and the flags do not. */
  private static int flags(OpCode operation, int flags) {
    if (operation == OpCode.CREATE_CONTAINER) {
      return flags >= 0 && flags <= TreeStep.Create.CONTAINER ? TreeStep.Create.CONTAINER : flags;
    }
    return flags == TreeStep.Create.CONTAINER ? TreeStep.Create.PERSISTENT : flags;
  }

  /** All reads that can set a watch have the same fields. */
  private ReadNode readNode(OpCode operation) throws IOException {
    GetDataRequest get = read(new GetDataRequest());
    return new ReadNode(operation, text(get.getPath()), get.getWatch());
  }

  private static ClientRequest addWatch(AddWatchRequest add) throws BadFrame {
    WatchKind kind =
        switch (add.getMode()) {
          case 0 -> WatchKind.PERSISTENT;
          case 1 -> WatchKind.RECURSIVE;
          default -> throw new BadFrame("the unknown mode of a watch " + add.getMode());
        };
    return new ClientRequest.AddWatch(kind, text(add.getPath()));
  }

  private static List<WatchKind> kinds(int type) throws BadFrame {
    return switch (type) {
      case 1 -> List.of(WatchKind.CHILDREN);
      case 2 -> List.of(WatchKind.DATA);
      case 3 -> List.of(WatchKind.values());
      case 4 -> List.of(WatchKind.PERSISTENT);
      case 5 -> List.of(WatchKind.RECURSIVE);
      default -> throw new BadFrame("the unknown type of a watch " + type);
    };
  }

  private ClientRequest restore(SetWatches2 set) {
    List<Restored> watches = new ArrayList<>();
    addAll(watches, WatchKind.DATA, set.getDataWatches(), false);
    addAll(watches, WatchKind.DATA, set.getExistWatches(), true);
    addAll(watches, WatchKind.CHILDREN, set.getChildWatches(), false);
    addAll(watches, WatchKind.PERSISTENT, set.getPersistentWatches(), false);
    addAll(watches, WatchKind.RECURSIVE, set.getPersistentRecursiveWatches(), false);
    items += watches.size();
    return new ClientRequest.RestoreWatches(set.getRelativeZxid(), watches);
  }

  private static void addAll(
      List<Restored> all, WatchKind kind, @Nullable List<String> paths, boolean wasMissing) {
    if (paths != null) {
      paths.forEach(path -> all.add(new Restored(kind, text(path), wasMissing)));
    }
  }

  private List<AclEntry> acl(@Nullable List<ACL> entries) {
    if (entries == null) {
      return List.of();
    }
    items += entries.size();
    return entries.stream()
        .map(one ->
            new AclEntry(
                one.getPerms(),
                new Identity(text(one.getId().getScheme()), text(one.getId().getId()))))
        .toList();
  }

  private String path() throws IOException {
    return text(in.readString("path"));
  }

  private <T extends Record> T read(T record) throws IOException {
    record.deserialize(in, "request");
    return record;
  }

  private static String text(@Nullable String text) {
    return text == null ? "" : text;
  }

  private static @Nullable Bytes bytes(byte @Nullable [] bytes) {
    return bytes == null ? null : Bytes.wrap(bytes);
  }
}
