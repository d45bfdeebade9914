package io.lockstep.raft.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that openssl and the shell make from the valid files of a member. */
class OpensslFilesTest {
  /** {@code key OPTIONS} replaces the key and the certificate. */
  private static final String FUNCTIONS =
      """
      set -e
      key() {
        openssl genpkey "$@" -out tls.key
        echo subjectAltName=URI:urn:lockstep:prod:node:n1 > ../names
        openssl req -new -key tls.key -subj /CN=n1 |
          openssl x509 -req -CA ca.crt -CAkey ../ca/ca.key -extfile ../names -out tls.crt
      }
      curve() { key -algorithm EC -pkeyopt ec_paramgen_curve:$1; }
      rsa() { key -algorithm RSA -pkeyopt rsa_keygen_bits:$1; }
      pkey() { openssl pkey -in tls.key "$@" > ../new; mv ../new tls.key; }
      p12() { openssl pkcs12 -export -in tls.crt -inkey tls.key -passout pass:x; }
      to() { cat > ../new; mv ../new $1; }
      swap() { mv $1 ../new; mv $2 $1; mv ../new $2; }
      """;

  @TempDir Path directory;
  private Path files;

  @BeforeEach
  void issue() throws Exception {
    CertificateAuthority ca = CertificateAuthority.create(directory.resolve("ca"), "prod");
    files = ca.node("n1").writeTo(directory.resolve("n1"));
  }

  private void run(String script) throws Exception {
    Process shell =
        new ProcessBuilder("bash", "-o", "pipefail", "-c", FUNCTIONS + script)
            .directory(files.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, shell.waitFor(), output);
  }

  private void assertRefused(String cause) {
    String message =
        assertThrows(TlsFilesException.class, () -> TlsIdentity.load(files)).getMessage();
    assertTrue(message.contains(cause), message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "curve P-384",
        "curve P-256; pkey -traditional",
        "curve P-256; openssl ec -in tls.key -outform DER | to tls.key",
        "rsa 2048; openssl rsa -in tls.key -traditional -outform DER | to tls.key",
        "(openssl ecparam -name prime256v1; cat tls.key) | to tls.key",
        "cat ../ca/ca.key tls.key | to tls.key",
        "cat tls.key tls.crt ca.crt | to tls.crt; cp tls.crt tls.key",
        "p12 | openssl pkcs12 -passin pass:x -nodes | to tls.crt; cp tls.crt tls.key",
        "(cat tls.crt; openssl pkey -in tls.key -traditional -aes128 -passout pass:xxxx) | to"
            + " tls.crt",
        "openssl x509 -in tls.crt -text | to tls.crt",
        "openssl x509 -in ca.crt -addtrust serverAuth | to ca.crt",
        "openssl crl2pkcs7 -nocrl -certfile ca.crt -certfile tls.crt | to tls.crt",
        "openssl crl2pkcs7 -nocrl -certfile ca.crt -outform DER | to ca.crt",
        "rsa 4096; pkey -traditional",
        "rsa 2048; openssl pkcs8 -topk8 -nocrypt -in tls.key -outform DER | to tls.key",
        "tr '\\n' ' ' < tls.crt | to tls.crt",
        "awk '{printf \"%s\\\\n\", $0}' tls.key | to tls.key",
        "mkdir ..data; mv tls.* ca.crt ..data; ln -s ..data/* ."
      })
  void otherFormOfTheFilesIsLoaded(String script) throws Exception {
    run(script);
    assertEquals("n1", TlsIdentity.load(files).name().name());
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '"',
      textBlock =
          """
          pkey -aes256 -passout pass:xxxx                 => tls.key is encrypted with a password
          pkey -traditional -aes256 -passout pass:xxxx    => tls.key is encrypted with a password
          pkey -traditional -des3 -passout pass:xxxx      => tls.key is encrypted with a password
          openssl pkcs8 -topk8 -in tls.key -outform DER -passout pass:x | to tls.key => a password
          p12 | to tls.key                                => It is a PKCS #12 file: convert it
          p12 | to tls.crt                                => It is a PKCS #12 file: convert it
          pkey -pubout                                    => no private key but a PUBLIC KEY
          pkey -pubout -outform DER                       => tls.key holds no private key in DER
          sed -i 's/PRIVATE/OPENSSH PRIVATE/' tls.key     => but an OPENSSH PRIVATE KEY
          openssl req -new -key tls.key -subj /CN=a > tls.crt              => CERTIFICATE REQUEST
          openssl req -new -key tls.key -subj /CN=a -outform DER > tls.crt => no certificate in DER
          openssl x509 -in tls.crt -outform DER > tls.key => tls.key holds no private key in DER
          swap tls.crt tls.key                            => no certificate but a PRIVATE KEY
          swap tls.crt ca.crt                             => swap tls.crt and ca.crt
          cp ca.crt tls.crt                               => holds only CA certificates
          cp ../ca/ca.key tls.key                         => It is the key of the CA
          cp tls.crt ..; curve P-384; pkey -traditional; cp ../tls.crt . => is not the key of
          base64 tls.crt | to tls.crt                     => decode it with base64 -d
          gzip < ca.crt | to ca.crt                       => It is compressed with gzip
          echo '<!DOCTYPE html>404' > ca.crt              => It is a web page
          : > tls.key                                     => no private key. It is empty
          head -c 300 ca.crt >> tls.crt                   => tls.crt is cut short
          sed -i 3d ca.crt                                => ca.crt is damaged: its CERTIFICATE
          sed -i 3d tls.key                               => Copy both files again
          iconv -t UTF-16LE tls.key | to tls.key          => save it as PEM in UTF-8
          iconv -t UTF-16BE ca.crt | to ca.crt            => save it as PEM in UTF-8
          iconv -t UTF-16 tls.crt >> ca.crt               => ca.crt is neither DER nor text in
          truncate -s 17M tls.crt                         => has more than 16 MiB
          rm tls.crt; mkdir tls.crt                       => tls.crt is a folder, not a file
          ln -sf ../archive/key1.pem tls.key              => tls.key is a link to a missing file
          mv tls.crt fullchain.pem; mv tls.key privkey.pem => has fullchain.pem, privkey.pem, but
          rm -r ../n1                                     => because there is no folder
          mv ../n1 ../old; cp ../old/tls.crt ../n1        => is a file. Name the folder
          key -algorithm Ed25519                          => type Ed25519, which members cannot use
          key -algorithm Ed448                            => type Ed448, which members cannot use
          curve P-521                                     => ECDSA P-521, which members cannot use
          curve P-224                                     => ECDSA secp224r1, which the node cannot
          curve secp256k1                                 => ECDSA secp256k1, which the node cannot
          rsa 512                                         => RSA with 512 bits, which the node
          key -algorithm RSA-PSS                          => RSASSA-PSS, which the node cannot use
          """)
  void wrongFileIsRefusedWithItsCause(String script, String cause) throws Exception {
    run(script);
    assertRefused(cause);
  }

  @Test
  void foreignCaIsRefusedForIssuing() throws Exception {
    run("openssl req -x509 -key ../ca/ca.key -subj /CN=Company -out ../ca/ca.crt");
    String message =
        assertThrows(
                TlsFilesException.class, () -> CertificateAuthority.open(directory.resolve("ca")))
            .getMessage();
    assertTrue(message.contains("ca.key belongs to 'CN=Company', but this command"), message);
  }
}
