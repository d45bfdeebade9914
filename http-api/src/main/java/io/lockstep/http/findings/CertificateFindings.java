package io.lockstep.http.findings;

import io.lockstep.raft.NodeId;
import io.lockstep.service.MemberReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds problems with the certificates of the members. Members check certificates only when they
 * connect, so such a problem has no other symptom until a connection is lost.
 */
final class CertificateFindings {
  /** The same period as that of the alert for certificates. */
  private static final Duration EXPIRY_WARNING = Duration.ofDays(14);

  private final SortedMap<NodeId, MemberReport.Certificate> certificates = new TreeMap<>();
  private final List<Finding> findings = new ArrayList<>();

  private CertificateFindings() {}

  /** Returns the findings for the latest reports of the members. */
  static List<Finding> of(SortedMap<NodeId, MemberReport> reports, Instant now) {
    CertificateFindings found = new CertificateFindings();
    reports.forEach((member, report) -> {
      found.checkExpiry(member, report, now);
      MemberReport.Certificate certificate = report.certificate();
      if (certificate != null) {
        found.certificates.put(member, certificate);
      }
    });
    found.certificates.forEach(found::checkAccepted);
    found.checkSameIssuer();
    found.checkSameTrust();
    return found.findings;
  }

  private void checkExpiry(NodeId member, MemberReport report, Instant now) {
    if (report.certificateExpiresSeconds() < 0) {
      return;
    }
    Instant expires = Instant.ofEpochSecond(report.certificateExpiresSeconds());
    String subject = "the certificate of " + member;
    if (now.isAfter(expires)) {
      findings.add(
          Finding.ofMember(
              FindingCode.CERTIFICATE_EXPIRED,
              member,
              subject
                  + " expired at "
                  + expires
                  + ", so members reject its next connection: renew it"));
    } else if (now.plus(EXPIRY_WARNING).isAfter(expires)) {
      findings.add(
          Finding.ofMember(
              FindingCode.CERTIFICATE_EXPIRING,
              member,
              subject + " expires at " + expires + ": renew it"));
    }
  }

  private void checkAccepted(NodeId member, MemberReport.Certificate certificate) {
    List<NodeId> rejecting =
        certificates.entrySet().stream()
            .filter(other -> other.getValue().rejects(certificate))
            .map(Map.Entry::getKey)
            .toList();
    if (!rejecting.isEmpty()) {
      findings.add(
          Finding.ofMember(
              FindingCode.CERTIFICATE_UNTRUSTED,
              member,
              "the certificate of "
                  + member
                  + " is from "
                  + certificate.issuer()
                  + ", which is not trusted by "
                  + names(rejecting)
                  + ", so the next connection between them fails: renew the certificate, or add"
                  + " its CA to ca.crt there"));
    }
  }

  /** Compares the trusted CAs at the end of the chains. Intermediate CAs may differ. */
  private void checkSameIssuer() {
    Collection<List<NodeId>> groups =
        groupBy(each -> each.issuerHashes().reversed().stream().findFirst());
    if (groups.size() > 1) {
      findings.add(
          Finding.ofCluster(
              FindingCode.AUTHORITIES_DIFFER,
              "the certificates of the members are from different CAs ("
                  + describe(groups)
                  + "): renew those of the old CA before you remove it from ca.crt"));
    }
  }

  private void checkSameTrust() {
    Collection<List<NodeId>> groups = groupBy(each -> Set.copyOf(each.trustedHashes()));
    if (groups.size() > 1) {
      findings.add(
          Finding.ofCluster(
              FindingCode.AUTHORITIES_DIFFER,
              "the members trust different CAs ("
                  + describe(groups)
                  + "): copy the same ca.crt to all of them"));
    }
  }

  private Collection<List<NodeId>> groupBy(Function<MemberReport.Certificate, Object> property) {
    Map<Object, List<NodeId>> groups = new LinkedHashMap<>();
    certificates.forEach((member, certificate) ->
        groups.computeIfAbsent(property.apply(certificate), key -> new ArrayList<>()).add(member));
    return groups.values();
  }

  private static String describe(Collection<List<NodeId>> groups) {
    return groups.stream().map(CertificateFindings::names).collect(Collectors.joining(" versus "));
  }

  private static String names(List<NodeId> members) {
    return members.stream().map(NodeId::text).collect(Collectors.joining(", "));
  }
}
