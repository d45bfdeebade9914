package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.bytes.Bytes;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The refusal and the fields of a report that the third release added keep their encoding. That
 * release wrote the bytes below.
 */
class ThirdReleaseMessagesTest {
  private static final String TOO_LARGE = "02030000000000000003000000000000000407";

  private static final String REPORT_HEAD = "02090000000000000003000000000000000452";
  private static final String REPORT =
      "0305090805302e322e3000000000000f424001000000000000002c000000006b49d2000105434e3d6361"
          + "0105434e3d63610100000000000000010200000000000000010000000000000002067a6f6e652d61";

  @Test
  void aRefusalOfALargeRequestKeepsItsBytes() {
    ServiceMessage message = new ServiceMessage.Refused(3, 4, RequestRefusal.TOO_LARGE);
    assertEquals(message, decode(TOO_LARGE));
    assertEquals(TOO_LARGE, hex(ServiceCodec.encode(message)));
  }

  @Test
  void aReportOfTheReleaseIsRead() {
    MemberReport report = report();
    assertEquals(3, report.levelMax());
    assertEquals(
        new MemberReport.Certificate("CN=ca", List.of(1L), List.of(1L, 2L)), report.certificate());
    assertEquals("zone-a", report.zone());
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
