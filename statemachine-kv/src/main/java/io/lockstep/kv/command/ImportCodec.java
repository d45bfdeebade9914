package io.lockstep.kv.command;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import java.util.List;

/** Encodes {@link ImportBatch} and its results. A field may have any value of its type. */
final class ImportCodec {
  static final int IMPORT = 160;

  static final int IMPORTED = 250;
  static final int REFUSED = 251;

  private static final List<ImportState> STATES = List.of(ImportState.values());

  private ImportCodec() {}

  static void write(ByteWriter out, ImportBatch command) {
    TreeCodec.writeIdentities(out.u8(IMPORT).text(command.address()), command.identities());
    out.varint(command.nodes().size());
    for (ImportedNode node : command.nodes()) {
      TreeCodec.writeAcl(TreeCodec.writeData(out.text(node.path()), node.data()), node.acl());
      out.i64(node.czxid()).i64(node.mzxid()).i64(node.pzxid()).i64(node.ctime()).i64(node.mtime());
      out.i32(node.version()).i32(node.aversion()).i32(node.children());
      out.i32(node.childrenCreated()).bool(node.isAncestor());
    }
  }

  static ImportBatch read(ByteReader in) {
    return new ImportBatch(
        FieldCodec.text(in),
        TreeCodec.identities(in),
        TreeCodec.list(in, ImportBatch.NODES_MAX, ImportCodec::node));
  }

  private static ImportedNode node(ByteReader in) {
    return new ImportedNode(
        TreeCodec.text(in),
        TreeCodec.data(in),
        TreeCodec.acl(in),
        in.i64(),
        in.i64(),
        in.i64(),
        in.i64(),
        in.i64(),
        in.i32(),
        in.i32(),
        in.i32(),
        in.i32(),
        in.bool());
  }

  static void write(ByteWriter out, TreeResult.Imported imported) {
    out.u8(IMPORTED).varint(imported.written());
  }

  static TreeResult readResult(ByteReader in) {
    return new TreeResult.Imported(position(in));
  }

  static void write(ByteWriter out, Failure.ImportRefused refused) {
    out.u8(REFUSED).varint(refused.node()).u8(Fields.code(STATES, refused.state()));
  }

  static Failure readRefusal(ByteReader in) {
    return new Failure.ImportRefused(position(in), Fields.constant(STATES, in));
  }

  private static int position(ByteReader in) {
    return (int) FieldCodec.number(in, ImportBatch.NODES_MAX);
  }
}
