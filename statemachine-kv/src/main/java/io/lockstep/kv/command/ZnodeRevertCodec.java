package io.lockstep.kv.command;

import io.lockstep.kv.command.Command.RevertNodes;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;

/** Encodes a {@link Command.RevertNodes}, without its tag. */
final class ZnodeRevertCodec {
  private ZnodeRevertCodec() {}

  static void write(ByteWriter out, RestoreBatch revert) {
    out.text(revert.path()).varint(revert.keptRevision()).varint(revert.plannedRevision());
    TreeCodec.writeIdentities(out.text(revert.address()), revert.identities());
    out.varint(revert.nodes().size());
    for (ZnodeRestore node : revert.nodes()) {
      ZnodeRestore.Content content = node.content();
      out.text(node.path()).bool(content != null);
      if (content != null) {
        TreeCodec.writeData(out, content.data());
        out.bool(content.isContainer()).varint(content.ttlMillis());
      }
      ZnodeRestore.Counters used = node.used();
      TreeCodec.writeAcl(out, node.acl()).i32(used.version()).i32(used.aversion());
      out.i32(used.created()).i32(node.siblingsCreated());
    }
  }

  static Command read(ByteReader in) {
    return new RevertNodes(
        new RestoreBatch(
            path(in),
            Fields.number(in),
            Fields.number(in),
            FieldCodec.text(in),
            TreeCodec.identities(in),
            TreeCodec.list(in, TreeLimits.STEPS_MAX, ZnodeRevertCodec::node)));
  }

  private static ZnodeRestore node(ByteReader in) {
    return new ZnodeRestore(
        path(in),
        in.bool() ? content(in) : null,
        TreeCodec.acl(in),
        new ZnodeRestore.Counters(in.i32(), in.i32(), in.i32()),
        in.i32());
  }

  private static ZnodeRestore.Content content(ByteReader in) {
    Bytes data = TreeCodec.data(in);
    if (data != null && data.length() > TreeLimits.LARGE_DATA_BYTES_MAX) {
      throw new Malformed("the data of a node has " + data.length() + " bytes");
    }
    return new ZnodeRestore.Content(
        data, in.bool(), FieldCodec.number(in, TreeLimits.NODE_TTL_MILLIS_MAX));
  }

  private static String path(ByteReader in) {
    return FieldCodec.text(in, TreeLimits.PATH_BYTES_MAX);
  }
}
