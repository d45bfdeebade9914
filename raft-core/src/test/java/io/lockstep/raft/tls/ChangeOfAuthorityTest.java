package io.lockstep.raft.tls;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that members can reach each other at every step of docs/how-to/rotate-certificates.md. */
class ChangeOfAuthorityTest {
  private static final int BUFFER_BYTES = 1 << 16;

  @TempDir Path directory;

  private SSLContext member(IssuedCertificate files) throws Exception {
    return MemberSslContext.of(TlsIdentity.load(files.replaceIn(directory.resolve("n1"))), null);
  }

  @Test
  void membersReachThoseThatAreOneStepAhead() throws Exception {
    CertificateAuthority old = CertificateAuthority.create(directory.resolve("ca"), "prod");
    CertificateAuthority next = old.successor();
    IssuedCertificate before = old.node("n1");
    List<SSLContext> steps = new ArrayList<>();
    steps.add(member(before));
    Path authorities = directory.resolve("n1").resolve(TlsIdentity.AUTHORITIES_FILE);
    PemFile.write(authorities, PemFile.pem(next.trusted()));
    steps.add(MemberSslContext.of(TlsIdentity.load(directory.resolve("n1")), null));
    steps.add(member(next.node("n1")));
    steps.add(member(next.withoutPredecessors().node("n1")));

    for (int i = 0; i + 1 < steps.size(); i++) {
      SSLContext earlier = steps.get(i);
      SSLContext later = steps.get(i + 1);
      assertDoesNotThrow(() -> shakeHands(earlier, earlier));
      assertDoesNotThrow(() -> shakeHands(earlier, later));
      assertDoesNotThrow(() -> shakeHands(later, earlier));
      if (i + 2 < steps.size()) {
        SSLContext tooEarly = steps.get(i + 2);
        assertThrows(SSLException.class, () -> shakeHands(earlier, tooEarly));
        assertThrows(SSLException.class, () -> shakeHands(tooEarly, earlier));
      }
    }
  }

  /** Lets a client and a server authenticate each other, in memory. */
  private static void shakeHands(SSLContext ofClient, SSLContext ofServer) throws SSLException {
    SSLEngine client = ofClient.createSSLEngine();
    SSLEngine server = ofServer.createSSLEngine();
    client.setUseClientMode(true);
    server.setUseClientMode(false);
    server.setNeedClientAuth(true);
    ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
    ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
    client.beginHandshake();
    server.beginHandshake();
    while (isBusy(client) || isBusy(server)) {
      step(client, toClient, toServer);
      step(server, toServer, toClient);
    }
  }

  private static boolean isBusy(SSLEngine engine) {
    return engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    switch (engine.getHandshakeStatus()) {
      case NEED_TASK -> engine.getDelegatedTask().run();
      case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
      case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
        in.flip();
        engine.unwrap(in, ByteBuffer.allocate(BUFFER_BYTES));
        in.compact();
      }
      case FINISHED, NOT_HANDSHAKING -> {}
    }
  }
}
