package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The messages that the second release added keep their encoding. That release wrote the bytes
 * below. {@link ReleasedMessagesTest} has the other messages.
 */
class SecondReleaseMessagesTest {
  private static final String MOVE =
      "02050000000000000003000000000000000405026e340273340e3132372e302e302e313a38353033";

  private static final String REPORT_HEAD = "02090000000000000003000000000000000432";
  private static final String REPORT =
      "0205090805302e322e3000000000000f424001000000000000002c000000006b49d200"
          + "0206434e3d6f6c6406434e3d6e6577";

  @Test
  void aMoveKeepsItsBytes() {
    MembershipChange move = new MembershipChange.Move(new NodeId("n4"), "s4", "127.0.0.1:8503");
    ServiceMessage message = new ServiceMessage.RequestChange(3, 4, move);
    assertEquals(message, decode(MOVE));
    assertEquals(MOVE, hex(ServiceCodec.encode(message)));
  }

  @Test
  void aReportOfTheReleaseIsRead() {
    MemberReport report = report();
    assertEquals(2, report.levelMax());
    assertEquals(
        List.of(5L, 9L, 8L),
        List.of(report.firstIndex(), report.lastIndex(), report.appliedIndex()));
    assertEquals("0.2.0", report.version());
    assertEquals(1_000_000, report.diskFreeBytes());
    assertTrue(report.diskShort());
    assertEquals(44, report.stalenessMillis());
    assertEquals(1_800_000_000, report.certificateExpiresSeconds());
    assertEquals(List.of("CN=old", "CN=new"), report.authorities());
  }

  /** The release ignores fields after those that it knows. */
  @Test
  void aReportBeginsWithTheFieldsOfTheRelease() {
    String encoded = hex(report().encode());
    assertTrue(encoded.startsWith(REPORT), encoded);
  }

  private static MemberReport report() {
    return assertInstanceOf(ServiceMessage.Report.class, decode(REPORT_HEAD + REPORT)).report();
  }

  private static ServiceMessage decode(String hex) {
    return ServiceCodec.decode(Bytes.wrap(HexFormat.of().parseHex(hex)));
  }

  private static String hex(Bytes bytes) {
    return HexFormat.of().formatHex(bytes.toArray());
  }
}
