package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.OTHER;
import static io.lockstep.service.CoordinatorFixture.SELF;
import static io.lockstep.service.CoordinatorFixture.THIRD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Membership;
import io.lockstep.raft.PredecessorMember;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The encoding of the members' reports, and how a node shows old reports. */
class MemberReportsTest {
  private static final String COMMIT = "0123456789ab";

  /** {@link #report} without a certificate, as the release of level 2 sends it. */
  private static final String RELEASED =
      "020900000000000000070000000000000000310201141305302e322e30000000004000"
          + "000000000000000000002c00000000713fb300010c434e3d70726f642043412031";

  /** {@link #busy}, as the release of level 8 encodes it. */
  private static final String BUSY_AT_LEVEL_EIGHT =
      "0801141305302e382e30000000004000000000000000000000002cffffffffffffffff"
          + "000000000000000000000000001000000000000001ac02020102";

  /** The bytes of a message before those of its report: a head, and the length of the report. */
  private static final int HEAD_BYTES = 19;

  private static final MemberReport.Certificate CERTIFICATE =
      new MemberReport.Certificate("CN=prod CA 1", List.of(11L), List.of(11L, 12L));

  private final CoordinatorFixture node = new CoordinatorFixture();

  @BeforeEach
  void start() {
    node.membership = new Membership(List.of(SELF, OTHER, THIRD));
    node.leader = THIRD;
    node.coordinator.start();
  }

  private static MemberReport report(long stalenessMillis, MemberReport.@Nullable Certificate own) {
    return report(stalenessMillis, own, "");
  }

  static MemberReport report(
      long stalenessMillis,
      MemberReport.@Nullable Certificate own,
      String commit,
      PredecessorMember... replaced) {
    return new MemberReport(
        /* levelMax= */ 2,
        /* firstIndex= */ 1,
        /* lastIndex= */ 20,
        /* appliedIndex= */ 19,
        "0.2.0",
        /* diskFreeBytes= */ 1 << 30,
        /* diskShort= */ false,
        stalenessMillis,
        /* certificateExpiresSeconds= */ 1_900_000_000,
        List.of("CN=prod CA 1"),
        own,
        /* zone= */ "",
        commit,
        List.of(replaced),
        Bottlenecks.NONE,
        ClientPorts.NONE,
        /* clients= */ null,
        SnapshotStrain.NONE,
        /* files= */ null,
        LevelSupport.FRESH,
        /* facesNetwork= */ false,
        AuditHealth.WRITING);
  }

  private void arrive(MemberReport report) {
    node.arrive(OTHER, new ServiceMessage.Report(7, 0, report));
  }

  private MemberReports.Known known() {
    MemberReports.Known known = node.coordinator.reports().of(OTHER);
    assertNotNull(known);
    return known;
  }

  @Test
  void reportOfTheReleaseIsRead() {
    ServiceMessage read = ServiceCodec.decode(Bytes.wrap(HexFormat.of().parseHex(RELEASED)));
    assertEquals(new ServiceMessage.Report(7, 0, report(44, null)), read);
  }

  /** The release reads its own fields of a report, and ignores the bytes after them. */
  @Test
  void reportBeginsWithTheBytesOfTheRelease() {
    String written = HexFormat.of().formatHex(report(44, CERTIFICATE).encode().toArray());
    assertTrue(written.startsWith(RELEASED.substring(2 * HEAD_BYTES)), written);
  }

  private static MemberReport busy(@Nullable FileShortage files) {
    return new MemberReport(
        /* levelMax= */ 8,
        /* firstIndex= */ 1,
        /* lastIndex= */ 20,
        /* appliedIndex= */ 19,
        "0.8.0",
        /* diskFreeBytes= */ 1 << 30,
        /* diskShort= */ false,
        /* stalenessMillis= */ 44,
        /* certificateExpiresSeconds= */ -1,
        List.of(),
        /* certificate= */ null,
        /* zone= */ "",
        /* commit= */ "",
        List.of(),
        Bottlenecks.NONE,
        ClientPorts.NONE,
        new ClientLoad(300, 2, 1),
        SnapshotStrain.LOADING,
        files,
        LevelSupport.FRESH,
        /* facesNetwork= */ false,
        AuditHealth.WRITING);
  }

  @Test
  void supportOfTheLevelReachesTheOtherMembers() {
    node.levelSupport = new LevelSupport(1_234, /* holdsLevel= */ true);
    node.time.advance(1_000);
    node.sent.removeIf(one -> one.message() instanceof ServiceMessage.ClockQuery);
    ServiceMessage.Report sent = (ServiceMessage.Report) node.sent.getLast().message();
    assertEquals(node.levelSupport, sent.report().levelSupport());
  }

  @Test
  void shortageOfFilesFollowsTheFieldsOfLevelEight() {
    Bytes released = Bytes.wrap(HexFormat.of().parseHex(BUSY_AT_LEVEL_EIGHT));
    assertEquals(busy(null), MemberReport.decode(released));

    MemberReport report = busy(new FileShortage(4_096, 20_972, 3_124, 20_000));
    String written = HexFormat.of().formatHex(report.encode().toArray());
    assertTrue(written.startsWith(BUSY_AT_LEVEL_EIGHT), written);
    assertEquals(report, MemberReport.decode(report.encode()));
  }

  @Test
  void fieldsOfLaterVersionsAreIgnored() {
    for (MemberReport report : List.of(report(44, null), report(44, CERTIFICATE, COMMIT))) {
      ByteWriter later = new ByteWriter(256);
      for (byte each : report.encode().toArray()) {
        later.u8(each & 0xff);
      }
      assertEquals(report, MemberReport.decode(later.text("a new field").toBytes()));
    }
  }

  @Test
  void predecessorMembersOfAnotherMemberCountWhileItReportsThem() {
    PredecessorMember known = new PredecessorMember("10.0.0.7", THIRD, "a".repeat(32));
    PredecessorMember unknown = PredecessorMember.unidentified("10.0.0.1");
    arrive(report(44, null, "", unknown, known));
    node.arrive(THIRD, new ServiceMessage.Report(7, 0, report(44, null, "", known)));
    assertEquals(List.of(known, unknown), node.coordinator.reports().predecessorMembers());
    arrive(report(44, null));
    assertEquals(List.of(known), node.coordinator.reports().predecessorMembers());
    node.time.advance(6_000);
    assertEquals(List.of(), node.coordinator.reports().predecessorMembers());
  }

  @Test
  void stalenessOfASilentMemberGrows() {
    arrive(report(44, null));
    assertEquals(44, known().stalenessMillis());
    node.time.advance(20_000);
    assertEquals(20_044, known().stalenessMillis());
  }

  @Test
  void unknownStalenessStaysUnknown() {
    arrive(report(-1, null));
    node.time.advance(20_000);
    assertEquals(-1, known().stalenessMillis());
  }

  @Test
  void memberThatReturnsWithoutReportsLosesItsVersion() {
    arrive(report(44, null));
    disconnect();
    assertEquals("0.2.0", known().report().version(), "the last report of a stopped member");
    node.connected = true;
    assertNull(node.coordinator.reports().of(OTHER));
    node.time.advance(1_000);
    disconnect();
    assertNull(node.coordinator.reports().of(OTHER), "the old report does not come back");
    node.connected = true;
    arrive(report(44, null));
    node.time.advance(1_000);
    assertEquals("0.2.0", known().report().version());
  }

  private void disconnect() {
    node.connected = false;
    node.coordinator.onDisconnected(OTHER);
    node.time.advance(2_000);
  }
}
