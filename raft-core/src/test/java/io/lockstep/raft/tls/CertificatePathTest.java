package io.lockstep.raft.tls;

import static io.lockstep.raft.tls.ForeignCertificate.root;
import static io.lockstep.raft.tls.ForeignCertificate.trust;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.X509KeyManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chain that a node builds from the certificates in its files. */
class CertificatePathTest {
  private final ForeignCertificate root = root("Root", 300);
  private final ForeignCertificate middle = root.intermediate("Middle", 200);
  private final ForeignCertificate leaf = middle.member(100);

  @TempDir Path folder;

  private TlsIdentity load(ForeignCertificate... content) throws Exception {
    return TlsIdentity.load(leaf.writeTo(folder, content));
  }

  private static void assertSends(TlsIdentity identity, ForeignCertificate... chain) {
    X509KeyManager keys = (X509KeyManager) identity.keyManagers().getKeyManagers()[0];
    assertArrayEquals(
        Arrays.stream(chain).map(ForeignCertificate::certificate).toArray(),
        keys.getCertificateChain("own"));
  }

  private void assertRefused(String cause, ForeignCertificate... content) {
    String message = assertThrows(TlsFilesException.class, () -> load(content)).getMessage();
    assertTrue(message.replace(folder + "/", "").contains(cause), message);
  }

  @Test
  void duplicatesOrderAndUnrelatedCertificatesDoNotMatter() throws Exception {
    trust(folder, root);
    assertSends(load(leaf, middle, middle), leaf, middle);
    assertSends(load(leaf, leaf, middle), leaf, middle);
    assertSends(load(middle, leaf), leaf, middle);
    assertSends(load(root, middle, leaf), leaf, middle, root);
    assertSends(load(leaf, root, middle, root), leaf, middle, root);
    TlsIdentity identity = load(middle.member(5), leaf, root("Other", -1), middle);
    assertSends(identity, leaf, middle);
    assertEquals(leaf.expires(), identity.expires());
    assertEquals(List.of(middle.certificate(), root.certificate()), identity.issuers());
  }

  @Test
  void renewalWithTheSameKeyIsUsedWhereverItIsInTheFile() throws Exception {
    trust(folder, root);
    ForeignCertificate old = middle.server(-1, leaf.keys());
    assertSends(load(old, middle, leaf), leaf, middle);
    assertSends(load(leaf, middle, old), leaf, middle);
  }

  @Test
  void expiredCaBesideItsRenewalIsIgnored() throws Exception {
    trust(folder, root.renewed(-1), root.renewed(3), root);
    assertEquals(leaf.expires(), load(leaf, middle).expires());
    assertSends(load(leaf, root.signAgain(middle, -1), middle), leaf, middle);
    assertSends(load(leaf, middle, root.renewed(-1)), leaf, middle);
    assertSends(load(leaf, middle, root("Old", 9).signAgain(root, -1)), leaf, middle);
    trust(folder, root.signAgain(middle, -1), root);
    assertEquals(leaf.expires(), load(leaf, middle).expires());
  }

  @Test
  void withoutAValidPathTheExpiredCertificateIsNamed() throws Exception {
    trust(folder, root.renewed(-1));
    assertRefused("the CA certificate 'CN=Root' in ca.crt expired at 20", leaf, middle);
    trust(folder, root);
    assertRefused(
        "the CA certificate 'CN=Middle' in tls.crt expired at 20",
        leaf,
        root.signAgain(middle, -1));
  }

  @Test
  void caThatExpiresFirstLimitsTheValidity() throws Exception {
    ForeignCertificate ending = root.renewed(3);
    trust(folder, ending);
    assertEquals(ending.expires(), load(leaf, middle).expires());
  }

  @Test
  void intermediateCaIsSentAlthoughTheNodeTrustsIt() throws Exception {
    trust(folder, middle);
    assertSends(load(leaf, middle), leaf, middle);
    assertEquals(List.of(middle.certificate()), load(leaf, middle).issuers());
  }

  @Test
  void missingIssuerIsNamed() throws Exception {
    trust(folder, root);
    assertRefused("'CN=Middle'. If that is an intermediate CA, append its certificate", leaf);
    trust(folder, root("Root", 300));
    assertRefused("'CN=Root'. The CA with this name in ca.crt has another key", leaf, middle);
  }

  @Test
  void casThatSignedEachOtherEndTheChain() throws Exception {
    ForeignCertificate circle = middle.signAgain(root, 150);
    trust(folder, root);
    assertSends(load(leaf, middle, circle), leaf, middle, circle);
  }

  @Test
  void clientPortNeedsNoCaFile() throws Exception {
    leaf.writeTo(folder, leaf, root.signAgain(middle, -1), middle, middle);
    assertSends(TlsIdentity.loadForClients(folder, Clock.systemUTC()), leaf, middle);
    Files.writeString(folder.resolve("ca.crt"), "\n");
    assertEquals(List.of(), TlsIdentity.loadForClients(folder, Clock.systemUTC()).authorities());
    assertRefused("ca.crt holds no certificate. It is empty", leaf, middle);
  }
}
