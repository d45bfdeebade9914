package io.lockstep.ops.node;

import static io.lockstep.raft.tls.ForeignCertificate.trust;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.config.TlsFolders;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.tls.CertificateAuthority;
import io.lockstep.raft.tls.ForeignCertificate;
import io.lockstep.raft.tls.TlsIdentity;
import io.lockstep.testing.LogsError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@LogsError("expired at")
class NodeCertificatesTest {
  private static final NodeId N1 = new NodeId("n1");

  @TempDir Path directory;
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private final SettableClock clock = new SettableClock();
  private CertificateAuthority ca;
  private Path files;
  private ClusterNameFile cluster;

  private static final class SettableClock extends Clock {
    private Instant now = Instant.now();

    @Override
    public Instant instant() {
      return now;
    }

    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }
  }

  @BeforeEach
  void issue() throws IOException {
    ca = CertificateAuthority.create(directory.resolve("ca"), "prod");
    files = ca.node("n1").writeTo(directory.resolve("n1"));
    cluster = new ClusterNameFile(Files.createDirectory(directory.resolve("data")));
    lines.start();
    loggers().forEach(logger -> logger.addAppender(lines));
    loggers().forEach(logger -> logger.setLevel(Level.INFO));
  }

  @AfterEach
  void stopListening() {
    loggers().forEach(logger -> logger.detachAppender(lines));
    loggers().forEach(logger -> logger.setLevel(null));
  }

  private static List<Logger> loggers() {
    return List.of(
        (Logger) LoggerFactory.getLogger(CertificateReloader.class),
        (Logger) LoggerFactory.getLogger(NodeCertificates.class));
  }

  private void assertLogged(String... fragments) {
    List<String> said = log();
    assertEquals(fragments.length, said.size(), said::toString);
    for (int i = 0; i < fragments.length; i++) {
      assertTrue(said.get(i).contains(fragments[i]), said::toString);
    }
  }

  private List<String> log() {
    List<String> said = lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    lines.list.clear();
    return said;
  }

  private NodeCertificates open() throws StartupException {
    NodeCertificates opened =
        NodeCertificates.open(new TlsFolders(files, null), N1, cluster, clock);
    assertLogged("loaded the certificate in " + files);
    return opened;
  }

  private void refused(String cause) {
    StartupException refused = assertThrows(StartupException.class, this::open);
    assertEquals(ExitCode.TLS_REFUSED, refused.exitCode());
    assertTrue(refused.getMessage().contains(cause), refused::getMessage);
  }

  @Test
  void certificatesOfOthersAreRefused() throws Exception {
    cluster.write(open().node().current().name());
    ca.node("n2").replaceIn(files);
    refused("tls.crt belongs to member n2 of cluster prod, but this node is n1. Run 'lockstep");
    ca.user("n1").replaceIn(files);
    refused("tls.crt belongs to user n1 of cluster prod, but this node is n1");
    CertificateAuthority.create(directory.resolve("test"), "test").node("n1").replaceIn(files);
    refused("belongs to cluster test, but the data of this node belong to cluster prod");
  }

  @Test
  void changedFilesAreLoadedWhenTheyFitTogether() throws Exception {
    NodeCertificates certificates = open();
    TlsIdentity first = certificates.node().current();
    certificates.check();
    assertSame(first, certificates.node().current());

    Path next = ca.node("n1").writeTo(directory.resolve("next"));
    Files.copy(
        next.resolve("tls.key"), files.resolve("tls.key"), StandardCopyOption.REPLACE_EXISTING);
    certificates.check();
    assertEquals(List.of(), log(), "somebody may be copying the files");
    certificates.check();
    certificates.check();
    List<String> said = log();
    assertEquals(1, said.size(), said::toString);
    assertTrue(
        said.getFirst().contains("tls.key is not the key of the certificate"), said::toString);
    assertSame(first, certificates.node().current());

    Files.copy(
        next.resolve("tls.crt"), files.resolve("tls.crt"), StandardCopyOption.REPLACE_EXISTING);
    certificates.check();
    assertEquals(TlsIdentity.certificateIn(next), certificates.node().current().certificate());
  }

  @Test
  void logAndMetricDescribeTheServedCertificate() throws Exception {
    NodeCertificates certificates = open();
    Duration before = certificates.remaining();
    AtomicBoolean usable = new AtomicBoolean();
    certificates
        .node()
        .onChange(next -> {
          if (!usable.get()) {
            throw new IllegalStateException("the port cannot use it");
          }
          return () -> {};
        });
    ForeignCertificate root = ForeignCertificate.root("Root", 300);
    ForeignCertificate next = root.member(90);
    trust(next.writeTo(files, next), root);
    certificates.check();
    certificates.check();
    assertLogged("the port cannot use it");
    assertEquals(before, certificates.remaining());
    usable.set(true);
    certificates.check();
    assertLogged(
        "loaded the new certificate in %s: serial %X, issued by 'CN=Root', expires at %s"
            .formatted(files, next.certificate().getSerialNumber(), next.expires()));
    assertEquals(Duration.between(clock.now, next.expires()), certificates.remaining());
  }

  @Test
  void warningNamesTheCaThatExpiresFirst() throws Exception {
    ForeignCertificate root = ForeignCertificate.root("Root", 10);
    ForeignCertificate own = root.member(90);
    trust(own.writeTo(files, own), root);
    open().check();
    assertLogged("the CA certificate 'CN=Root' in " + files + " expires at " + root.expires());
  }

  @Test
  void expiryOfAnUnneededCaChangesToTheShorterChain() throws Exception {
    ForeignCertificate root = ForeignCertificate.root("Root", 300);
    ForeignCertificate crossSigned = ForeignCertificate.root("Old", 300).signAgain(root, 40);
    ForeignCertificate own = root.member(200);
    trust(own.writeTo(files, own, crossSigned), root);
    NodeCertificates certificates = open();
    clock.now = crossSigned.expires().plusSeconds(1);
    certificates.check();
    assertLogged("expires at " + own.expires());
  }

  @Test
  void caFileOfTheClientPortIsOptionalAndCausesAWarning() throws Exception {
    ForeignCertificate root = ForeignCertificate.root("Public", 300);
    ForeignCertificate own = root.member(90);
    Path acme = own.writeTo(directory.resolve("acme"), own);
    TlsFolders folders = new TlsFolders(files, acme);
    NodeCertificates certificates = NodeCertificates.open(folders, N1, cluster, clock);
    assertLogged("loaded the certificate in " + files, "loaded the certificate in " + acme);

    trust(acme, root);
    certificates.check();
    String warning = "admits every certificate of the CAs in " + acme + "/ca.crt ('CN=Public')";
    assertLogged(warning, "loaded the new certificate");
    NodeCertificates.open(folders, N1, cluster, clock);
    assertLogged("loaded the certificate", "loaded the certificate", warning);

    trust(acme);
    certificates.check();
    assertEquals(1, certificates.clients().current().authorities().size(), "a copy may be running");
    certificates.check();
    assertEquals(List.of(), certificates.clients().current().authorities());
  }

  @Test
  void theNodeWarnsDailyFromThirtyDaysBeforeExpiry() throws Exception {
    NodeCertificates certificates = open();
    Instant expires = certificates.node().current().expires();
    clock.now = expires.minus(Duration.ofDays(31));
    certificates.check();
    assertEquals(List.of(), log());
    clock.now = expires.minus(Duration.ofDays(12));
    certificates.check();
    certificates.check();
    List<String> said = log();
    assertEquals(1, said.size(), said::toString);
    assertTrue(said.getFirst().contains(" in 12 days. Renew it"), said::toString);
    assertEquals(Duration.ofDays(12), certificates.remaining());
    clock.now = expires.plusSeconds(1);
    certificates.check();
    assertTrue(log().getFirst().contains(" expired at "));
  }
}
