package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.config.TlsFolders;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.tls.CertificateAuthority;
import io.lockstep.raft.tls.TlsIdentity;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeriodicChecksTest {
  @Test
  void checkThatComesAfterTheEndOfTheWorkersIsDropped() {
    Vertx vertx = Vertx.vertx();
    Context context = vertx.getOrCreateContext();
    vertx.close().await();
    Runnable submit = () -> context.executeBlocking(() -> true, false);

    assertThrows(RejectedExecutionException.class, submit::run);
    assertDoesNotThrow(() -> PeriodicChecks.unlessClosing(submit));
  }

  @Test
  void reloadLoadsARenewedCertificateWithoutTheTimer(@TempDir Path directory) throws Exception {
    CertificateAuthority ca = CertificateAuthority.create(directory.resolve("ca"), "prod");
    Path files = ca.node("n1").writeTo(directory.resolve("tls"));
    NodeCertificates certificates =
        NodeCertificates.open(
            new TlsFolders(files, null),
            new NodeId("n1"),
            new ClusterNameFile(directory),
            Clock.systemUTC());
    TlsIdentity first = certificates.node().current();
    Vertx vertx = Vertx.vertx();
    try {
      PeriodicChecks checks = new PeriodicChecks(vertx);
      checks.certificates(certificates);
      assertTrue(vertx.cancelTimer(0), "Vert.x numbers its timers from 0");
      Path renewed = ca.node("n1").writeTo(directory.resolve("renewed"));
      for (String name : List.of(TlsIdentity.CERTIFICATE_FILE, TlsIdentity.KEY_FILE)) {
        Files.move(renewed.resolve(name), files.resolve(name), StandardCopyOption.REPLACE_EXISTING);
      }
      checks.reload();
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> !certificates.node().current().certificate().equals(first.certificate()));
    } finally {
      vertx.close().await();
    }
  }
}
