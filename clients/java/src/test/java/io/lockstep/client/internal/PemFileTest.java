package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PemFileTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"rsa:2048", "ec -pkeyopt ec_paramgen_curve:P-256"})
  void folderAcceptsEachFormOfItsKeyAndRefusesOtherKeys(String type) throws Exception {
    assumeTrue(shell("command -v openssl") == 0, "needs openssl");
    String create = "openssl req -x509 -nodes -subj /CN=a -newkey " + type;
    assertEquals(0, shell(create + " -keyout other -out ca.crt"));
    assertEquals(0, shell(create + " -keyout own -out tls.crt"));
    CertificateFolder first = readWithKey("cat own", null);

    for (String form :
        List.of(
            "openssl pkey -in own -traditional",
            "openssl pkey -in own -outform DER",
            "(cat own; head -c 1 /dev/zero)",
            "cat tls.crt other own")) {
      // A changed folder is valid only if its key belongs to the certificate.
      assertNotSame(first, readWithKey(form, first), form);
    }
    for (String form :
        List.of(
            "cat other",
            "head -2 own",
            "openssl pkey -in own -traditional -aes128 -passout pass:word")) {
      String message =
          assertThrows(IllegalArgumentException.class, () -> readWithKey(form, first)).getMessage();
      assertTrue(message.contains("tls.key"), message);
    }
    for (String form : List.of("iconv -t UTF-16 own", "(cat own; iconv -t UTF-16LE other)")) {
      String message =
          assertThrows(IllegalArgumentException.class, () -> readWithKey(form, first)).getMessage();
      assertTrue(message.contains("tls.key is neither DER nor text in UTF-8"), message);
    }
  }

  private CertificateFolder readWithKey(String command, @Nullable CertificateFolder previous)
      throws Exception {
    assertEquals(0, shell(command + " > tls.key"));
    return CertificateFolder.read(folder, previous);
  }

  private int shell(String command) throws Exception {
    return new ProcessBuilder("sh", "-c", command)
        .directory(folder.toFile())
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }
}
