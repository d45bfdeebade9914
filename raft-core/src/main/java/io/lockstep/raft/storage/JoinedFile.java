package io.lockstep.raft.storage;

import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.identity.JoinedCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Stores the {@link JoinedCluster} of a node. A founder has no such file. */
final class JoinedFile {
  private final CheckedFile file;

  JoinedFile(CheckedFile file) {
    this.file = file;
  }

  /** Returns the joined cluster, or null if this node is a founder. */
  @Nullable JoinedCluster load() throws IOException {
    return file.exists() ? file.read(JoinedFile::decode) : null;
  }

  private static JoinedCluster decode(ByteReader reader) {
    List<NodeId> founders = new ArrayList<>();
    for (int left = reader.count(); left > 0; left--) {
      founders.add(new NodeId(reader.text()));
    }
    List<MemberInfo> members = new ArrayList<>();
    for (int left = reader.count(); left > 0; left--) {
      NodeId id = new NodeId(reader.text());
      members.add(new MemberInfo(id, reader.text(), reader.text(), reader.text()));
    }
    return new JoinedCluster(founders, members);
  }

  /** Deletes the file durably. */
  void clear() throws IOException {
    if (file.exists()) {
      file.delete();
    }
  }

  /** Saves the joined cluster durably. */
  void save(JoinedCluster joined) throws IOException {
    ByteWriter writer = new ByteWriter(512).varint(joined.founders().size());
    joined.founders().forEach(founder -> writer.text(founder.text()));
    writer.varint(joined.members().size());
    for (MemberInfo contact : joined.members()) {
      writer.text(contact.id().text()).text(contact.storage());
      writer.text(contact.peer()).text(contact.client());
    }
    file.write(writer.toBytes());
  }
}
