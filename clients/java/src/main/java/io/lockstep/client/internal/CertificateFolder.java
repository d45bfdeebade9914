package io.lockstep.client.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Reads {@code ca.crt} and, if they are present, {@code tls.crt} and {@code tls.key}. */
final class CertificateFolder {
  private static final int FILE_BYTES_MAX = 4 << 20;
  private static final char[] NO_PASSWORD = new char[0];

  private CertificateFolder() {}

  /** Throws IllegalArgumentException with the name of the file that is missing or wrong. */
  static SSLContext load(Path folder) {
    try {
      KeyStore authorities = emptyStore();
      for (Certificate authority : certificates(folder.resolve("ca.crt"))) {
        authorities.setCertificateEntry("ca" + authorities.size(), authority);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(authorities);

      KeyStore identity = emptyStore();
      if (Files.exists(folder.resolve("tls.crt")) || Files.exists(folder.resolve("tls.key"))) {
        Certificate[] chain = certificates(folder.resolve("tls.crt"));
        PrivateKey key = key(folder.resolve("tls.key"), chain[0].getPublicKey().getAlgorithm());
        identity.setKeyEntry("client", key, NO_PASSWORD, chain);
      }
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(identity, NO_PASSWORD);

      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw invalid(folder, "cannot be used (" + e.getMessage() + ")");
    }
  }

  /** JKS, unlike PKCS #12, does not spend time on deriving a key from the password. */
  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }

  private static Certificate[] certificates(Path file) throws CertificateException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    List<Certificate> certificates = new ArrayList<>();
    for (byte[] der : blocks(file, "CERTIFICATE")) {
      try {
        certificates.add(factory.generateCertificate(new ByteArrayInputStream(der)));
      } catch (CertificateException e) {
        throw invalid(file, "has a damaged certificate");
      }
    }
    return certificates.toArray(new Certificate[0]);
  }

  private static PrivateKey key(Path file, String algorithm) throws GeneralSecurityException {
    byte[] der = blocks(file, "PRIVATE KEY").get(0);
    try {
      return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der));
    } catch (InvalidKeySpecException e) {
      throw invalid(file, "is not an " + algorithm + " key, which tls.crt needs");
    }
  }

  private static List<byte[]> blocks(Path file, String label) {
    String text = read(file);
    Matcher block = Pattern.compile("-----BEGIN " + label + "-----([^-]*)-----END").matcher(text);
    List<byte[]> blocks = new ArrayList<>();
    while (block.find()) {
      try {
        blocks.add(Base64.getMimeDecoder().decode(block.group(1)));
      } catch (IllegalArgumentException e) {
        throw invalid(file, "has damaged base64");
      }
    }
    if (blocks.isEmpty() && text.contains(" " + label + "-----") && label.endsWith("KEY")) {
      throw new IllegalArgumentException(
          file
              + " is not a complete, unencrypted PKCS #8 key."
              + " Convert it with 'openssl pkcs8 -topk8 -nocrypt'.");
    }
    if (blocks.isEmpty()) {
      throw invalid(file, "has no PEM block 'BEGIN " + label + "'");
    }
    return blocks;
  }

  private static String read(Path file) {
    try (var in = Files.newInputStream(file)) {
      return new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.ISO_8859_1);
    } catch (NoSuchFileException e) {
      throw invalid(file, "does not exist");
    } catch (AccessDeniedException e) {
      throw new IllegalArgumentException(file + " is not readable. Check its owner and mode.", e);
    } catch (IOException e) {
      throw invalid(file, "cannot be read (" + e.getMessage() + ")");
    }
  }

  private static IllegalArgumentException invalid(Path file, String fault) {
    return new IllegalArgumentException(
        file + " " + fault + ". Give the folder that 'lockstep certs user' wrote.");
  }
}
