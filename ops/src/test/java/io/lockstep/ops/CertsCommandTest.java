package io.lockstep.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.config.ExitCode;
import io.lockstep.raft.tls.CertificateAuthority;
import io.lockstep.raft.tls.CertificateName;
import io.lockstep.raft.tls.TlsIdentity;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class CertsCommandTest {
  @TempDir Path directory;

  private record Run(int status, String out, String err) {}

  /** Runs a command, in which {@code @} stands for the directory. */
  private Run certs(String line) {
    return lockstep("certs " + line);
  }

  private Run lockstep(String line) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine program = Main.program();
    program.setOut(new PrintWriter(out, true));
    program.setErr(new PrintWriter(err, true));
    String[] arguments =
        Arrays.stream(line.split(" "))
            .map(word -> word.replace("@", directory + "/"))
            .toArray(String[]::new);
    return new Run(Main.run(program, arguments, Map.of()), out.toString(), err.toString());
  }

  private void succeeds(String line) {
    Run run = certs(line);
    assertEquals(0, run.status(), run.err());
  }

  @BeforeEach
  void createAuthority() {
    succeeds("ca --cluster prod --dir @ca");
  }

  @Test
  void certificatesNameTheirOwnerAndItsHosts() throws Exception {
    succeeds("node n1 --host n1.example --host 10.0.0.1,fd00::1 --ca @ca --out @n1");
    TlsIdentity n1 = TlsIdentity.load(directory.resolve("n1"));
    assertEquals("urn:lockstep:prod:node:n1", n1.name().uri());
    assertEquals(
        List.of("n1.example", "10.0.0.1", "fd00:0:0:0:0:0:0:1", "localhost"),
        CertificateName.hosts(n1.certificate()).subList(0, 4));

    succeeds("user alice --ca @ca --out @alice");
    assertEquals(
        "urn:lockstep:prod:user:alice", TlsIdentity.load(directory.resolve("alice")).name().uri());
  }

  @Test
  void expiredCaAndFileAsOutputFolderAreRefused() throws Exception {
    Clock past = Clock.offset(Clock.systemUTC(), Duration.ofDays(-4_000));
    CertificateAuthority.create(directory.resolve("old"), "prod", past);
    Run expired = certs("node n1 --ca @old --out @n1");
    assertEquals(74, expired.status());
    assertTrue(expired.err().contains("old expired on 20"), expired.err());
    Run file = certs("node n1 --ca @ca --out @ca/ca.crt --renew");
    assertTrue(file.err().contains("ca.crt is a file. Name a folder"), file.err());
  }

  @Test
  void keysAreReplacedOnlyWithRenew() throws Exception {
    succeeds("node n1 --host n1.example --ca @ca --out @n1");
    TlsIdentity first = TlsIdentity.load(directory.resolve("n1"));

    Run again = certs("node n1 --ca @ca --out @n1");
    assertEquals(ExitCode.TLS_REFUSED.status(), again.status());
    assertTrue(again.err().contains("n1/tls.key exists already. Replace it with --renew"));
    Run secondAuthority = certs("ca --cluster prod --dir @ca");
    assertEquals(ExitCode.TLS_REFUSED.status(), secondAuthority.status());
    assertTrue(secondAuthority.err().contains("ca/ca.key exists already"), secondAuthority.err());
    Run otherMember = certs("node n2 --ca @ca --out @n1 --renew");
    assertTrue(otherMember.err().contains("n1/tls.crt belongs to member n1"), otherMember.err());
    assertEquals(first.certificate(), TlsIdentity.load(directory.resolve("n1")).certificate());

    succeeds("node n1 --ca @ca --out @n1 --renew");
    TlsIdentity renewed = TlsIdentity.load(directory.resolve("n1"));
    assertNotEquals(first.certificate(), renewed.certificate());
    assertEquals(
        CertificateName.hosts(first.certificate()), CertificateName.hosts(renewed.certificate()));
  }

  @Test
  void aCaAndItsSuccessorAreTrustedUntilRetire() throws Exception {
    succeeds("node n1 --ca @ca --out @n1");
    succeeds("ca --next --dir @ca");
    succeeds("node n2 --ca @ca --out @n2");
    TlsIdentity old = TlsIdentity.load(directory.resolve("n1"));
    TlsIdentity next = TlsIdentity.load(directory.resolve("n2"));
    assertEquals(2, next.authorities().size());
    assertTrue(next.authorities().containsAll(old.authorities()));
    assertNotEquals(
        old.certificate().getIssuerX500Principal(), next.certificate().getIssuerX500Principal());

    succeeds("ca --retire --dir @ca");
    succeeds("node n2 --ca @ca --out @n2 --renew");
    assertEquals(
        List.of(next.authorities().getFirst()),
        TlsIdentity.load(directory.resolve("n2")).authorities());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ca --dir @new | 2  | --cluster is missing
          ca --dir @new --cluster a:b | 2  | a cluster's name is 1 to 63 letters
          ca --dir @ca --next --cluster test | 2  | holds the CA of cluster prod, not of test
          node n1 --ca @missing --out @x | 74 | missing/ca.crt is missing
          node n/1 --ca @ca --out @x | 2  | a node id is 1 to 32 letters
          node n1 --host n1:8400 --ca @ca --out @x | 2  | without a port, not 'n1:8400'
          node n1 --host 10.0.0 --ca @ca --out @x | 2  | without a port, not '10.0.0'
          node n1 --days 0 --ca @ca --out @x | 2  | --days is between 1 and
          user --ca @ca --out @x | 2  | Missing required parameter: 'NAME'
          usr alice | 2  | not a command of lockstep certs; did you mean user?
          """)
  void aWrongCommandIsRefusedWithItsCause(String line, int status, String says) {
    Run run = certs(line);
    assertTrue(run.err().contains(says), run.err());
    assertEquals(status, run.status());
    assertEquals(1, run.err().lines().count(), run.err());
  }

  @Test
  void aNodeDoesNotStartWithTheCertificateOfAnother() {
    succeeds("node n2 --ca @ca --out @n2");
    String options = "--client 127.0.0.1:1 --peer 127.0.0.1:2 --cluster n1=127.0.0.1:2 --tls @n2";
    Run run = lockstep("node --id n1 --data @data " + options);
    assertEquals(ExitCode.TLS_REFUSED.status(), run.status());
    assertTrue(run.err().contains("n2/tls.crt belongs to member n2"), run.err());
    assertTrue(Files.notExists(directory.resolve("data")), "nothing was begun");
  }

  @Test
  void certsWithoutACommandListsThem() {
    assertTrue(certs("").err().contains("certs ca, certs node or certs user"));
  }
}
