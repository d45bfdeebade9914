package io.lockstep.http.findings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.TestCertificates;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.tls.CertificateAuthority;
import io.lockstep.raft.tls.TlsIdentity;
import io.lockstep.service.AuditHealth;
import io.lockstep.service.Bottlenecks;
import io.lockstep.service.ClientPorts;
import io.lockstep.service.LevelSupport;
import io.lockstep.service.MemberReport;
import io.lockstep.service.SnapshotStrain;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The warnings of {@code GET /v1/cluster} when an operator forgets a member. */
class CertificateFindingsTest {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final Instant LATER = NOW.plus(Duration.ofDays(15));
  private static final CertificateAuthority OLD = TestCertificates.PROD.authority();
  private static final CertificateAuthority BOTH = OLD.successor();
  private static final CertificateAuthority NEW = BOTH.withoutPredecessors();

  @TempDir private Path directory;

  /** A member with a certificate of {@code issuer} and the ca.crt of {@code trust}. */
  private MemberReport.Certificate member(CertificateAuthority issuer, CertificateAuthority trust)
      throws Exception {
    issuer.node("n1").replaceIn(directory);
    trust.saveIn(directory);
    return MemberReport.Certificate.of(TlsIdentity.load(directory));
  }

  private static MemberReport report(
      Instant expires, MemberReport.@Nullable Certificate certificate) {
    return new MemberReport(
        /* levelMax= */ 3,
        /* firstIndex= */ 1,
        /* lastIndex= */ 1,
        /* appliedIndex= */ 1,
        /* version= */ "",
        /* diskFreeBytes= */ -1,
        /* diskShort= */ false,
        /* stalenessMillis= */ 0,
        expires.getEpochSecond(),
        List.of(),
        certificate,
        /* zone= */ "",
        /* commit= */ "",
        List.of(),
        Bottlenecks.NONE,
        ClientPorts.NONE,
        /* clients= */ null,
        SnapshotStrain.NONE,
        /* files= */ null,
        LevelSupport.FRESH,
        /* facesNetwork= */ false,
        AuditHealth.WRITING);
  }

  /** The warnings if n1 and n2 have the first certificate, and n3 has the second. */
  private static List<String> warnings(
      MemberReport.Certificate most, MemberReport.@Nullable Certificate n3) {
    return warnings(report(LATER, most), report(LATER, n3));
  }

  private static List<String> warnings(MemberReport most, MemberReport n3) {
    SortedMap<NodeId, MemberReport> reports = new TreeMap<>();
    reports.put(new NodeId("n1"), most);
    reports.put(new NodeId("n2"), most);
    reports.put(new NodeId("n3"), n3);
    return CertificateFindings.of(reports, NOW).stream().map(Finding::text).toList();
  }

  private static void assertWarnings(List<String> found, String... beginnings) {
    assertEquals(beginnings.length, found.size(), found::toString);
    for (int i = 0; i < beginnings.length; i++) {
      assertTrue(found.get(i).startsWith(beginnings[i]), found::toString);
    }
  }

  @Test
  void eachCompleteStepOfAChangeOfTheCaHasNoWarning() throws Exception {
    assertWarnings(warnings(member(OLD, OLD), member(OLD, OLD)));
    assertWarnings(warnings(member(OLD, BOTH), member(OLD, BOTH)));
    assertWarnings(warnings(member(NEW, BOTH), member(NEW, BOTH)));
    assertWarnings(warnings(member(NEW, NEW), member(NEW, NEW)));
  }

  @Test
  void memberWithAnotherCaFileIsNamed() throws Exception {
    String warning = "the members trust different CAs (n1, n2 versus n3)";
    assertWarnings(warnings(member(OLD, BOTH), member(OLD, OLD)), warning);
    assertWarnings(warnings(member(NEW, NEW), member(NEW, BOTH)), warning);
  }

  @Test
  void memberThatWasNotRenewedIsNamedBeforeTheOldCaIsRemoved() throws Exception {
    assertWarnings(
        warnings(member(NEW, BOTH), member(OLD, BOTH)),
        "the certificates of the members are from different CAs (n1, n2 versus n3)");
  }

  @Test
  void memberThatWasNotRenewedIsNamedAfterTheOldCaIsRemoved() throws Exception {
    assertWarnings(
        warnings(member(NEW, NEW), member(OLD, BOTH)),
        "the certificate of n3 is from CN=prod CA 1, which is not trusted by n1, n2,",
        "the certificates of the members are from different CAs",
        "the members trust different CAs");
  }

  @Test
  void casWithOneNameAndDifferentKeysAreDifferent() throws Exception {
    CertificateAuthority namesake = new TestCertificates("prod").authority();
    List<String> found = warnings(member(OLD, OLD), member(namesake, namesake));
    assertTrue(
        found.toString().contains("n3 is from CN=prod CA 1, which is not trusted by n1, n2,"),
        found::toString);
  }

  @Test
  void differentIntermediateCasOfOneRootHaveNoWarning() {
    assertWarnings(
        warnings(
            new MemberReport.Certificate("CN=east", List.of(1L, 9L), List.of(8L, 9L)),
            new MemberReport.Certificate("CN=west", List.of(2L, 9L), List.of(9L, 8L))));
  }

  @Test
  void memberOfAnEarlierVersionHasNoWarningAboutItsCa() throws Exception {
    assertWarnings(warnings(member(NEW, NEW), null));
  }

  @Test
  void certificateThatExpiresSoonOrHasExpiredIsNamed() {
    MemberReport valid = report(LATER, null);
    assertWarnings(
        warnings(valid, report(NOW.plus(Duration.ofDays(13)), null)),
        "the certificate of n3 expires at 2030-01-14T00:00:00Z");
    assertWarnings(
        warnings(valid, report(NOW.minusSeconds(1), null)),
        "the certificate of n3 expired at 2029-12-31T23:59:59Z");
    assertWarnings(warnings(valid, report(Instant.ofEpochSecond(-1), null)));
  }
}
