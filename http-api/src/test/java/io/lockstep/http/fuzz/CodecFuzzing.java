package io.lockstep.http.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.fuzz.CheckedApplier;
import io.lockstep.frontend.fuzz.Parsing;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.ResultCodec;
import io.lockstep.kv.random.MemberGenerator;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Message;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.codec.MessageCodec;
import io.lockstep.raft.codec.RandomMessages;
import io.lockstep.raft.codec.SnapshotMetaCodec;
import io.lockstep.raft.spi.UnreadableSnapshotException;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Fuzz targets for the binary encodings. */
public final class CodecFuzzing {
  private CodecFuzzing() {}

  /** Decodes the input, and checks that the value survives a round trip. Null if it is refused. */
  public static <T> @Nullable T roundTrip(
      byte[] input, Function<Bytes, T> decode, Function<T, Bytes> encode) {
    T value = Parsing.attempt(input, Malformed.class, () -> decode.apply(Bytes.wrap(input)));
    if (value != null) {
      assertEquals(value, decode.apply(encode.apply(value)));
    }
    return value;
  }

  /** The state machine must apply every request that can be decoded. */
  static void request(byte[] input) {
    Request request;
    try {
      request = roundTrip(input, RequestCodec::decode, RequestCodec::encode);
    } catch (RequestCodec.UnknownVersion documented) {
      return;
    }
    // A node stops on purpose at a level that it does not know.
    if (request != null
        && !(request.command() instanceof Command.RaiseLevel raise
            && raise.level() > Level.NEWEST)) {
      CheckedApplier.submit(request);
    }
  }

  static void result(byte[] input) {
    roundTrip(input, ResultCodec::decode, ResultCodec::encode);
  }

  static void raftMessage(byte[] input) {
    roundTrip(input, bytes -> MessageCodec.decode(new ByteReader(bytes)), CodecFuzzing::encode);
  }

  static List<byte[]> raftMessageSeeds() {
    return new RandomMessages(new Random(1))
        .oneOfEach().stream().map(message -> encode(message).toArray()).toList();
  }

  /** Decodes the description of a snapshot, which contains a membership. */
  static void membership(byte[] input) {
    roundTrip(
        input, bytes -> SnapshotMetaCodec.decode(new ByteReader(bytes)), CodecFuzzing::encode);
  }

  static List<byte[]> membershipSeeds() {
    MemberGenerator members = new MemberGenerator(new SplittableRandom(1));
    return Stream.generate(() -> new SnapshotMeta(new EntryId(2, 9), 5, members.membership()))
        .limit(10)
        .map(meta -> encode(meta).toArray())
        .toList();
  }

  static void snapshot(byte[] input) {
    State state = Parsing.attempt(input, Malformed.class, () -> readSnapshot(input));
    if (state != null) {
      CheckedApplier.finish(state);
    }
  }

  private static @Nullable State readSnapshot(byte[] input) {
    try {
      return KvSnapshot.read(Chunks.source(List.of(Bytes.wrap(input))));
    } catch (UnreadableSnapshotException documented) {
      return null;
    } catch (IOException | Malformed e) {
      throw new AssertionError("only UnreadableSnapshotException may be thrown", e);
    }
  }

  private static Bytes encode(Message message) {
    ByteWriter out = new ByteWriter(64);
    MessageCodec.encode(message, out);
    return out.toBytes();
  }

  private static Bytes encode(SnapshotMeta meta) {
    ByteWriter out = new ByteWriter(64);
    SnapshotMetaCodec.encode(meta, out);
    return out.toBytes();
  }
}
