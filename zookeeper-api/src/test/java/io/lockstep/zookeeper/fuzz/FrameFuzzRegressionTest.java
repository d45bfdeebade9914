package io.lockstep.zookeeper.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fuzz.FuzzTarget;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import io.lockstep.zookeeper.wire.FrameReader;
import io.lockstep.zookeeper.wire.OpCode;
import io.lockstep.zookeeper.wire.Packet;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the fuzz targets of this module with their seeds, and with inputs that are damaged. */
class FrameFuzzRegressionTest {
  static List<FuzzTarget> targets() {
    return ZooKeeperFuzzTargets.ALL;
  }

  @ParameterizedTest
  @MethodSource("targets")
  void seedsPass(FuzzTarget target) {
    target.seeds().get().forEach(target.check());
  }

  @ParameterizedTest
  @EnumSource
  void seedOfEachOperationIsAppliedAndAnswered(OpCode operation) {
    byte[] seed = FrameSeeds.of(operation);
    List<Packet> packets = FrameFuzzing.packets(seed);
    assertEquals(
        List.of(OpCode.CREATE, OpCode.GET_DATA, operation),
        packets.stream().map(Packet::operation).toList());
    FrameFuzzing.apply(packets)
        .forEach(outcome -> assertInstanceOf(WriteOutcome.Applied.class, outcome));
    ByteBuffer sent = ByteBuffer.wrap(ConnectionFuzzing.check(seed));
    int frames = 0;
    for (; sent.hasRemaining(); frames++) {
      sent.position(sent.getInt() + sent.position());
    }
    assertTrue(frames > packets.size(), "a handshake and three replies, but only " + frames);
  }

  /** Each length, count, flag and version in turn becomes extreme. */
  @ParameterizedTest
  @EnumSource
  @InGroup(Group.SIMULATION)
  void extremeNumberInAnyPlaceIsRefusedOrApplied(OpCode operation) {
    byte[] seed = FrameSeeds.of(operation);
    int first =
        operation == OpCode.CREATE ? 0 : FrameSeeds.of(OpCode.PING).length - 3 * Integer.BYTES;
    for (int at = first; at + Integer.BYTES <= seed.length; at++) {
      for (int number : new int[] {-1, Integer.MAX_VALUE, FrameReader.FRAME_BYTES_MAX}) {
        FrameFuzzing.check(ByteBuffer.wrap(seed.clone()).putInt(at, number).array());
      }
    }
  }
}
