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
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** The content of {@code ca.crt} and, if they are present, {@code tls.crt} and {@code tls.key}. */
final class CertificateFolder {
  private static final int FILE_BYTES_MAX = 4 << 20;
  private static final char[] NO_PASSWORD = new char[0];

  private final Map<Path, String> files;
  private final SSLContext context;

  private CertificateFolder(Path folder, Map<Path, String> files, boolean checkKey) {
    this.files = files;
    try {
      this.context = newContext(folder, checkKey);
    } catch (GeneralSecurityException | IOException e) {
      throw invalid(folder, "cannot be used (" + e.getMessage() + ")");
    }
  }

  /**
   * Returns {@code previous} if the files have not changed. A folder that is only partly replaced
   * is invalid, so that the client keeps working with the previous content.
   *
   * @throws IllegalArgumentException with the name of the file that is missing or wrong
   */
  static CertificateFolder read(Path folder, @Nullable CertificateFolder previous) {
    Path certificate = folder.resolve("tls.crt");
    Path key = folder.resolve("tls.key");
    Map<Path, String> files = new HashMap<>();
    files.put(folder.resolve("ca.crt"), text(folder.resolve("ca.crt")));
    boolean hadKey = previous != null && previous.files.containsKey(key);
    if (hadKey || Files.exists(certificate) || Files.exists(key)) {
      files.put(certificate, text(certificate));
      files.put(key, text(key));
    }
    return previous != null && previous.files.equals(files)
        ? previous
        : new CertificateFolder(folder, files, previous != null);
  }

  SSLContext context() {
    return context;
  }

  private SSLContext newContext(Path folder, boolean checkKey)
      throws GeneralSecurityException, IOException {
    KeyStore authorities = emptyStore();
    for (Certificate authority : certificates(folder.resolve("ca.crt"))) {
      authorities.setCertificateEntry("ca" + authorities.size(), authority);
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(authorities);

    KeyStore identity = emptyStore();
    if (files.containsKey(folder.resolve("tls.key"))) {
      Certificate[] chain = certificates(folder.resolve("tls.crt"));
      PrivateKey key = key(folder.resolve("tls.key"), chain[0].getPublicKey().getAlgorithm());
      if (checkKey && !belongTogether(key, chain[0].getPublicKey())) {
        throw invalid(folder.resolve("tls.key"), "is not the key of tls.crt");
      }
      identity.setKeyEntry("client", key, NO_PASSWORD, chain);
    }
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(identity, NO_PASSWORD);

    SSLContext created = SSLContext.getInstance("TLS");
    created.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return created;
  }

  private static boolean belongTogether(PrivateKey key, PublicKey certified)
      throws GeneralSecurityException {
    if (key instanceof RSAKey own && certified instanceof RSAKey other) {
      return own.getModulus().equals(other.getModulus());
    }
    String algorithm = key.getAlgorithm();
    Signature signature =
        Signature.getInstance(algorithm.equals("EC") ? "SHA256withECDSA" : algorithm);
    signature.initSign(key);
    signature.update((byte) 0);
    byte[] signed = signature.sign();
    signature.initVerify(certified);
    signature.update((byte) 0);
    return signature.verify(signed);
  }

  /** JKS, unlike PKCS #12, does not spend time on deriving a key from the password. */
  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }

  private Certificate[] certificates(Path file) throws CertificateException {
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

  private PrivateKey key(Path file, String algorithm) throws GeneralSecurityException {
    byte[] der = blocks(file, "PRIVATE KEY").get(0);
    try {
      return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der));
    } catch (InvalidKeySpecException e) {
      throw invalid(file, "is not an " + algorithm + " key, which tls.crt needs");
    }
  }

  private List<byte[]> blocks(Path file, String label) {
    String text = files.getOrDefault(file, "");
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

  private static String text(Path file) {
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
