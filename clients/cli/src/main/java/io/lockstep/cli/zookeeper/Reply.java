package io.lockstep.cli.zookeeper;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ReplyHeader;

/** A reply of ZooKeeper, whose body is still unread. */
record Reply(ReplyHeader header, InputArchive body) {
  static final int OK = 0;
  static final int NO_NODE = -101;
  static final int NO_AUTH = -102;

  /** No field can make the archive allocate more than the size of the frame. */
  static InputArchive archive(byte[] frame) {
    return new BinaryInputArchive(
        new DataInputStream(new ByteArrayInputStream(frame)), frame.length, frame.length);
  }

  static Reply of(byte[] frame) throws IOException {
    Reply reply = new Reply(new ReplyHeader(), archive(frame));
    reply.read(reply.header);
    return reply;
  }

  int error() {
    return header.getErr();
  }

  <T extends Record> T read(T record) throws IOException {
    record.deserialize(body, "");
    return record;
  }
}
