package io.lockstep.zookeeper.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockstep.frontend.fuzz.CheckedApplier;
import io.lockstep.frontend.fuzz.Parsing;
import io.lockstep.kv.apply.EntryApplier;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.SessionOrigin;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.zookeeper.wire.BadFrame;
import io.lockstep.zookeeper.wire.ClientRequest;
import io.lockstep.zookeeper.wire.FrameReader;
import io.lockstep.zookeeper.wire.Packet;
import io.lockstep.zookeeper.wire.Replies;
import io.lockstep.zookeeper.wire.RequestParser;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * The quick fuzz target for frames. It parses the bytes of a connection, applies its writes to the
 * state machine, and encodes their replies.
 */
final class FrameFuzzing {
  private static final List<Identity> IDENTITIES =
      List.of(new Identity(Identity.IP, "10.0.0.1"), new Identity(Identity.DIGEST, "u:hash"));
  private static final EntryApplier.Step OPENED =
      apply(
          apply(State.EMPTY, new Command.RaiseLevel(Level.NEWEST)).state(),
          new Command.OpenSession(
              4_000,
              Bytes.wrap(new byte[TreeLimits.PASSWORD_HASH_BYTES]),
              new SessionOrigin("10.0.0.1:1", "n1")));

  private FrameFuzzing() {}

  static void check(byte[] input) {
    apply(packets(input));
  }

  /** The requests before the first bad or incomplete frame. */
  static List<Packet> packets(byte[] input) {
    List<byte[]> frames =
        Objects.requireNonNull(Parsing.attempt(input, BadFrame.class, () -> split(input)));
    List<Packet> packets = new ArrayList<>();
    if (frames.isEmpty()
        || Parsing.attempt(
                frames.getFirst(), BadFrame.class, () -> RequestParser.hello(frames.getFirst()))
            == null) {
      return packets;
    }
    for (byte[] frame : frames.subList(1, frames.size())) {
      Packet packet = Parsing.attempt(frame, BadFrame.class, () -> RequestParser.packet(frame));
      if (packet == null) {
        break;
      }
      packets.add(packet);
    }
    return packets;
  }

  private static List<byte[]> split(byte[] input) {
    FrameReader reader = new FrameReader();
    reader.add(Arrays.copyOf(input, input.length / 2));
    reader.add(Arrays.copyOfRange(input, input.length / 2, input.length));
    List<byte[]> frames = new ArrayList<>();
    while (reader.hasHeader()) {
      try {
        reader.length(frames.isEmpty() ? FrameReader.HELLO_BYTES_MAX : FrameReader.FRAME_BYTES_MAX);
      } catch (BadFrame _) {
        break;
      }
      byte[] frame = reader.take();
      if (frame == null) {
        break;
      }
      frames.add(frame);
    }
    return frames;
  }

  /** Returns the outcome of each write. */
  static List<WriteOutcome> apply(List<Packet> packets) {
    TreeResult.Connected session = (TreeResult.Connected) OPENED.applied().result();
    State state = OPENED.state();
    List<WriteOutcome> outcomes = new ArrayList<>();
    for (Packet packet : packets) {
      if (packet.request() instanceof ClientRequest.Write write) {
        EntryApplier.Step step =
            apply(
                state,
                new Command.WriteTree(
                    session.session(),
                    session.connection(),
                    outcomes.size() + 1L,
                    IDENTITIES,
                    List.of(write.write())));
        state = step.state();
        outcomes.add(
            assertInstanceOf(TreeResult.Written.class, step.applied().result())
                .outcomes()
                .getFirst());
        List<Bytes> reply = Replies.written(packet, write, outcomes.getLast());
        assertEquals(
            reply.stream().mapToInt(Bytes::length).sum() - Integer.BYTES,
            reply.getFirst().asBuffer().getInt(0));
      }
    }
    if (outcomes.stream().anyMatch(WriteOutcome.Applied.class::isInstance)) {
      CheckedApplier.finish(state);
    }
    return outcomes;
  }

  private static EntryApplier.Step apply(State state, Command command) {
    String principal = command instanceof Command.RaiseLevel ? "lockstep" : "anonymous";
    return CheckedApplier.apply(state, new Request(principal, null, command));
  }
}
