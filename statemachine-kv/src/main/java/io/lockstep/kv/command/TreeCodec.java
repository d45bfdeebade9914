package io.lockstep.kv.command;

import io.lockstep.kv.command.Command.AddPart;
import io.lockstep.kv.command.Command.CloseSession;
import io.lockstep.kv.command.Command.EditNodes;
import io.lockstep.kv.command.Command.OpenSession;
import io.lockstep.kv.command.Command.RemoveSession;
import io.lockstep.kv.command.Command.ResumeSession;
import io.lockstep.kv.command.Command.RevertNodes;
import io.lockstep.kv.command.Command.WriteTree;
import io.lockstep.kv.command.WriteOutcome.StepResult;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the commands of the tree and their results. Only the size of the entry bounds the fields
 * of a step, so that a step above a limit gets its own error.
 */
public final class TreeCodec {
  static final int OPEN = 150;
  static final int RESUME = 151;
  static final int CLOSE = 152;
  static final int WRITE = 153;

  static final int REMOVE = 156;
  static final int REVERT = 157;
  static final int EDIT = 158;
  static final int PART = 159;
  static final int CONNECTED = 240;
  static final int WRITTEN = 241;
  static final int REFUSED = 242;
  static final int REMOVED = 246;
  static final int EDITED = 247;
  static final int PART_ADDED = 248;
  static final int EDIT_REFUSED = 249;

  private static final List<TreeError> ERRORS = List.of(TreeError.values());
  private static final List<SessionRefusal> REFUSALS = List.of(SessionRefusal.values());
  private static final int ANY = Integer.MAX_VALUE;

  private TreeCodec() {}

  static void write(ByteWriter out, Command.OfTree command) {
    switch (command) {
      case OpenSession(int timeout, Bytes hash, SessionOrigin origin) ->
          write(out.u8(OPEN).varint(timeout).bytes(hash), origin);
      case ResumeSession(long session, int timeout, Bytes hash, SessionOrigin origin) ->
          write(out.u8(RESUME).i64(session).varint(timeout).bytes(hash), origin);
      case CloseSession(long session, long connection) ->
          out.u8(CLOSE).varint(session).varint(connection);
      case RemoveSession(long session) -> out.u8(REMOVE).i64(session);
      case Command.ImportNodes(ImportBatch nodes) -> ImportCodec.write(out, nodes);
      case RevertNodes(RestoreBatch revert) -> ZnodeRevertCodec.write(out.u8(REVERT), revert);
      case AddPart part ->
          out.u8(PART)
              .i64(part.id())
              .varint(part.totalBytes())
              .varint(part.offset())
              .bytes(part.bytes());
      case EditNodes edit -> {
        writeIdentities(out.u8(EDIT).text(edit.path()).text(edit.address()), edit.identities());
        writeSteps(out.i64(edit.seenRevision()), edit.write());
      }
      case WriteTree tree -> {
        out.u8(WRITE).varint(tree.session()).varint(tree.connection()).varint(tree.sequence());
        writeIdentities(out, tree.identities());
        out.varint(tree.writes().size());
        tree.writes().forEach(write -> writeSteps(out, write));
      }
    }
  }

  static Command read(int tag, ByteReader in) {
    return switch (tag) {
      case OPEN -> new OpenSession(timeout(in), passwordHash(in), origin(in));
      case RESUME -> new ResumeSession(in.i64(), timeout(in), passwordHash(in), origin(in));
      case ImportCodec.IMPORT -> new Command.ImportNodes(ImportCodec.read(in));
      case CLOSE -> new CloseSession(in.varint(), in.varint());
      case WRITE ->
          new WriteTree(in.varint(), in.varint(), in.varint(), identities(in), writes(in));
      case REMOVE -> new RemoveSession(in.i64());
      case REVERT -> ZnodeRevertCodec.read(in);
      case EDIT ->
          new EditNodes(text(in), FieldCodec.text(in), identities(in), in.i64(), steps(in));
      case PART -> part(in);
      default -> throw new Malformed("unknown command " + tag);
    };
  }

  private static AddPart part(ByteReader in) {
    long id = in.i64();
    int total = (int) FieldCodec.number(in, AddPart.TOTAL_BYTES_MAX);
    int offset = (int) FieldCodec.number(in, total);
    return new AddPart(id, total, offset, FieldCodec.bytes(in, total - offset));
  }

  private static void writeSteps(ByteWriter out, TreeWrite write) {
    out.varint(write.steps().size());
    write.steps().forEach(step -> writeStep(out, step));
  }

  private static TreeWrite steps(ByteReader in) {
    return new TreeWrite(list(in, ANY, TreeCodec::step));
  }

  static void writeIdentities(ByteWriter out, List<Identity> identities) {
    out.varint(identities.size());
    identities.forEach(identity -> out.text(identity.scheme()).text(identity.id()));
  }

  static List<Identity> identities(ByteReader in) {
    return list(in, TreeLimits.IDENTITIES_MAX, TreeCodec::identityOfClient);
  }

  private static Identity identityOfClient(ByteReader in) {
    return new Identity(FieldCodec.text(in), FieldCodec.text(in, TreeLimits.ID_BYTES_MAX));
  }

  private static List<TreeWrite> writes(ByteReader in) {
    List<TreeWrite> writes = list(in, TreeLimits.WRITES_MAX, TreeCodec::steps);
    if (writes.isEmpty()) {
      throw new Malformed("the list of writes is empty");
    }
    return writes;
  }

  private static void writeStep(ByteWriter out, TreeStep step) {
    switch (step) {
      case TreeStep.Create create -> {
        writeData(out.u8(1).text(create.path()), create.data());
        writeAcl(out, create.acl()).i32(create.flags()).i64(create.ttlMillis());
      }
      case TreeStep.Delete(String path, int version) -> out.u8(2).text(path).i32(version);
      case TreeStep.SetData set ->
          writeData(out.u8(3).text(set.path()), set.data()).i32(set.version());
      case TreeStep.SetAcl set ->
          writeAcl(out.u8(4).text(set.path()), set.acl()).i32(set.version());
      case TreeStep.Check(String path, int version) -> out.u8(5).text(path).i32(version);
    }
  }

  private static TreeStep step(ByteReader in) {
    int tag = in.u8();
    return switch (tag) {
      case 1 -> new TreeStep.Create(text(in), data(in), acl(in), in.i32(), in.i64());
      case 2 -> new TreeStep.Delete(text(in), in.i32());
      case 3 -> new TreeStep.SetData(text(in), data(in), in.i32());
      case 4 -> new TreeStep.SetAcl(text(in), acl(in), in.i32());
      case 5 -> new TreeStep.Check(text(in), in.i32());
      default -> throw new Malformed("unknown step " + tag);
    };
  }

  static void write(ByteWriter out, Result.OfTree result) {
    switch (result) {
      case TreeResult.Connected(long session, long connection, int timeout) ->
          out.u8(CONNECTED).varint(session).varint(connection).varint(timeout);
      case TreeResult.Removed(long session, long expiresIn, int ephemerals) ->
          out.u8(REMOVED).varint(session).varint(expiresIn).varint(ephemerals);
      case TreeResult.Edited(int steps) -> out.u8(EDITED).varint(steps);
      case TreeResult.PartAdded(boolean isAdded) -> out.u8(PART_ADDED).bool(isAdded);
      case TreeResult.Imported imported -> ImportCodec.write(out, imported);
      case TreeResult.Written(List<WriteOutcome> outcomes) -> {
        out.u8(WRITTEN).varint(outcomes.size());
        outcomes.forEach(outcome -> writeOutcome(out.varint(outcome.revision()), outcome));
      }
    }
  }

  static void write(ByteWriter out, Failure.SessionRefused refused) {
    out.u8(REFUSED).u8(Fields.code(REFUSALS, refused.reason()));
  }

  static void write(ByteWriter out, Failure.EditRefused refused) {
    out.u8(EDIT_REFUSED).u8(Fields.code(ERRORS, refused.error()));
  }

  /** The form in which a session stores the result of its latest command. */
  public static Bytes encode(TreeResult.Written written) {
    ByteWriter out = new ByteWriter(64);
    write(out, written);
    return out.toBytes();
  }

  /** The inverse of {@link #encode}. */
  public static TreeResult decode(Bytes written) {
    ByteReader in = new ByteReader(written);
    TreeResult result = readResult(in.u8(), in);
    in.end();
    return result;
  }

  static TreeResult readResult(int tag, ByteReader in) {
    return switch (tag) {
      case REMOVED ->
          new TreeResult.Removed(in.varint(), in.varint(), (int) FieldCodec.number(in, ANY));
      case CONNECTED -> new TreeResult.Connected(in.varint(), in.varint(), timeout(in));
      case EDITED -> new TreeResult.Edited((int) FieldCodec.number(in, ANY));
      case PART_ADDED -> new TreeResult.PartAdded(in.bool());
      default -> new TreeResult.Written(list(in, TreeLimits.WRITES_MAX, TreeCodec::outcome));
    };
  }

  static Failure readRefusal(int tag, ByteReader in) {
    return switch (tag) {
      case ImportCodec.REFUSED -> ImportCodec.readRefusal(in);
      case EDIT_REFUSED -> new Failure.EditRefused(Fields.constant(ERRORS, in));
      default -> new Failure.SessionRefused(Fields.constant(REFUSALS, in));
    };
  }

  private static void writeOutcome(ByteWriter out, WriteOutcome outcome) {
    switch (outcome) {
      case WriteOutcome.Refused refused ->
          out.bool(false).varint(refused.step()).u8(Fields.code(ERRORS, refused.error()));
      case WriteOutcome.Applied applied -> {
        out.bool(true).varint(applied.steps().size());
        for (StepResult step : applied.steps()) {
          Stat stat = step.stat();
          out.text(step.path()).bool(stat != null);
          if (stat != null) {
            writeStat(out, stat);
          }
        }
      }
    }
  }

  private static WriteOutcome outcome(ByteReader in) {
    long revision = in.varint();
    return in.bool()
        ? new WriteOutcome.Applied(revision, list(in, TreeLimits.STEPS_MAX, TreeCodec::stepResult))
        : new WriteOutcome.Refused(
            revision, (int) FieldCodec.number(in, ANY), Fields.constant(ERRORS, in));
  }

  private static StepResult stepResult(ByteReader in) {
    return new StepResult(text(in), in.bool() ? stat(in) : null);
  }

  private static void writeStat(ByteWriter out, Stat stat) {
    out.varint(stat.czxid()).varint(stat.mzxid()).varint(stat.ctime()).varint(stat.mtime());
    out.i32(stat.version()).i32(stat.cversion()).i32(stat.aversion());
    out.varint(stat.ephemeralOwner()).i32(stat.dataLength()).i32(stat.numChildren());
    out.varint(stat.pzxid());
  }

  private static Stat stat(ByteReader in) {
    return new Stat(
        in.varint(),
        in.varint(),
        in.varint(),
        in.varint(),
        in.i32(),
        in.i32(),
        in.i32(),
        in.varint(),
        in.i32(),
        in.i32(),
        in.varint());
  }

  public static ByteWriter write(ByteWriter out, SessionOrigin origin) {
    return out.text(origin.address()).text(origin.member());
  }

  public static SessionOrigin origin(ByteReader in) {
    return new SessionOrigin(FieldCodec.text(in), FieldCodec.text(in));
  }

  public static ByteWriter writeData(ByteWriter out, @Nullable Bytes data) {
    return data == null ? out.bool(false) : out.bool(true).bytes(data);
  }

  public static @Nullable Bytes data(ByteReader in) {
    return in.bool() ? in.bytes() : null;
  }

  public static ByteWriter writeAcl(ByteWriter out, List<AclEntry> acl) {
    out.varint(acl.size());
    for (AclEntry entry : acl) {
      out.i32(entry.rights()).text(entry.identity().scheme()).text(entry.identity().id());
    }
    return out;
  }

  public static List<AclEntry> acl(ByteReader in) {
    return list(in, ANY, one -> new AclEntry(one.i32(), new Identity(text(one), text(one))));
  }

  /** Reads valid UTF-8 of any length. */
  public static String text(ByteReader in) {
    return FieldCodec.text(in, ANY);
  }

  public static int timeout(ByteReader in) {
    int millis = (int) FieldCodec.number(in, TreeLimits.TIMEOUT_MILLIS_MAX);
    if (millis == 0) {
      throw new Malformed("the timeout of a session is 0");
    }
    return millis;
  }

  public static Bytes passwordHash(ByteReader in) {
    Bytes hash = in.bytes();
    if (hash.length() != TreeLimits.PASSWORD_HASH_BYTES) {
      throw new Malformed("the hash of a password has " + hash.length() + " bytes");
    }
    return hash;
  }

  static <T> List<T> list(ByteReader in, int max, Function<ByteReader, T> element) {
    List<T> elements = new ArrayList<>();
    for (int left = FieldCodec.count(in, max); left > 0; left--) {
      elements.add(element.apply(in));
    }
    return elements;
  }
}
