package io.lockstep.system.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetAllChildrenNumberResponse;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.SetSASLResponse;
import org.apache.zookeeper.proto.SyncResponse;
import org.apache.zookeeper.proto.WatcherEvent;
import org.apache.zookeeper.proto.WhoAmIResponse;

/**
 * A reply or an event.
 *
 * @param type the operation of the request, or {@link OpCode#notification}
 * @param records the records after the header
 */
public record Frame(int type, long zxid, Code error, List<Record> records) {
  /** Reads the bytes after the header. Fails if any are left over. */
  static Frame read(int type, ReplyHeader header, DataInputStream body) throws IOException {
    BinaryInputArchive archive = new BinaryInputArchive(body, body.available(), 0);
    List<Record> records = new ArrayList<>();
    if (header.getErr() == 0 && (type == OpCode.multi || type == OpCode.multiRead)) {
      MultiHeader step;
      do {
        step = new MultiHeader();
        step.deserialize(archive, "");
        records.add(step);
        if (!step.getDone()) {
          readInto(records, step.getType(), archive);
        }
      } while (!step.getDone());
    } else if (header.getErr() == 0) {
      readInto(records, type, archive);
    }
    if (header.getErr() != 0
        && body.available() == Integer.BYTES
        && (type == OpCode.sasl
            || header.getErr() == Code.SESSIONCLOSEDREQUIRESASLAUTH.intValue())) {
      readInto(records, OpCode.sasl, archive);
    }
    Frame frame = new Frame(type, header.getZxid(), Code.get(header.getErr()), records);
    assertEquals(0, body.available(), () -> "bytes after " + frame);
    return frame;
  }

  private static void readInto(List<Record> records, int type, BinaryInputArchive archive)
      throws IOException {
    Record record =
        switch (type) {
          case OpCode.notification -> new WatcherEvent();
          case OpCode.create -> new CreateResponse();
          case OpCode.create2, OpCode.createContainer, OpCode.createTTL -> new Create2Response();
          case OpCode.exists, OpCode.setData, OpCode.setACL -> new Stat();
          case OpCode.getData -> new GetDataResponse();
          case OpCode.getACL -> new GetACLResponse();
          case OpCode.getChildren -> new GetChildrenResponse();
          case OpCode.getChildren2 -> new GetChildren2Response();
          case OpCode.sync -> new SyncResponse();
          case OpCode.getEphemerals -> new GetEphemeralsResponse();
          case OpCode.getAllChildrenNumber -> new GetAllChildrenNumberResponse();
          case OpCode.sasl -> new SetSASLResponse();
          case OpCode.whoAmI -> new WhoAmIResponse();
          case OpCode.addWatch, OpCode.error -> new ErrorResponse();
          default -> null;
        };
    if (record != null) {
      record.deserialize(archive, "");
      records.add(record);
    }
  }

  public boolean isEvent() {
    return type == OpCode.notification;
  }

  /** The error of the request, or else the first error of its steps. */
  public Code outcome() {
    return all(ErrorResponse.class).stream()
        .filter(step -> step.getErr() != 0)
        .map(step -> Code.get(step.getErr()))
        .findFirst()
        .orElse(error);
  }

  /** The body of a successful reply. */
  public <T extends Record> T body(Class<T> expected) {
    assertEquals(Code.OK, error);
    return expected.cast(records.getFirst());
  }

  public <T extends Record> List<T> all(Class<T> wanted) {
    return records.stream().filter(wanted::isInstance).map(wanted::cast).toList();
  }
}
