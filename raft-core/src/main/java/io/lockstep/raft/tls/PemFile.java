package io.lockstep.raft.tls;

import io.lockstep.raft.Invariant;
import io.lockstep.raft.storage.Disk;
import io.lockstep.raft.storage.FileKind;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A file with certificates or a key, in PEM or DER format. A PEM file may have any line endings, a
 * byte-order mark, and other text around its blocks.
 */
final class PemFile {
  private static final String CERTIFICATE = "CERTIFICATE";
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");
  private static final int LINE_CHARS = 64;

  /** The type of the one block of a DER file, unless that is a private key. */
  private static final String DER = "DER";

  /** In DER, each form of a private key is a sequence that begins with the version 0 or 1. */
  private static final Pattern DER_KEY = Pattern.compile("(?s)\\x30.{1,3}\\x02\\x01[\\x00\\x01]");

  /** Far more than a bundle of all public CAs needs. */
  private static final int MEBIBYTES_MAX = 16;

  private final Path path;
  private final byte[] bytes;
  private final List<Block> blocks = new ArrayList<>();

  /**
   * One PEM block, or the whole content of a DER file.
   *
   * @param type the label in the {@code BEGIN} line, such as {@code PRIVATE KEY}
   * @param text the lines between the {@code BEGIN} and {@code END} lines
   */
  record Block(String type, String text) {}

  private PemFile(Path path, byte[] bytes) throws TlsFilesException {
    this.path = path;
    this.bytes = bytes;
    String content = new String(bytes, StandardCharsets.ISO_8859_1);
    // JSON and environment files write a line end as \n.
    String text = content.replace("\\r", "").replace("\\n", "\n");
    Matcher begin = BEGIN.matcher(text);
    while (begin.find()) {
      String end = "-----END " + begin.group(1) + "-----";
      int next = text.indexOf("-----", begin.end());
      if (!text.startsWith(end, next)) {
        throw refusal("is cut short: the line " + end + " is missing. Copy it again");
      }
      blocks.add(new Block(begin.group(1), text.substring(begin.end(), next)));
    }
    boolean isDer = blocks.isEmpty() && content.indexOf(PrivateKeyFile.SEQUENCE) == 0;
    if (isDer && FileKind.of(bytes) == null) {
      String type = DER_KEY.matcher(content).lookingAt() ? PrivateKeyFile.PKCS8 : DER;
      blocks.add(new Block(type, Base64.getEncoder().encodeToString(bytes)));
    } else if (content.trim().contains("\0") && FileKind.of(bytes) == null) {
      throw refusal("is neither DER nor text in UTF-8: save it as PEM in UTF-8");
    }
  }

  static PemFile read(Path path) throws TlsFilesException {
    return new PemFile(path, bytes(path));
  }

  /** Reads the content of a file that is not too large. */
  static byte[] bytes(Path path) throws TlsFilesException {
    if (Files.isDirectory(path)) {
      throw new TlsFilesException(
          path + " is a folder, not a file. Docker creates one if the file to mount is missing");
    }
    try (InputStream in = Files.newInputStream(path)) {
      byte[] bytes = in.readNBytes(MEBIBYTES_MAX << 20);
      if (in.read() >= 0) {
        throw new TlsFilesException(
            path + " has more than " + MEBIBYTES_MAX + " MiB, so it is no certificate or key");
      }
      return bytes;
    } catch (NoSuchFileException missing) {
      throw new TlsFilesException(
          path + (Files.isSymbolicLink(path) ? " is a link to a missing file" : " is missing"),
          missing);
    } catch (AccessDeniedException denied) {
      throw new TlsFilesException(
          path
              + " cannot be read: permission denied. The user that runs the node must be able to"
              + " read the file and to enter the folders above it",
          denied);
    } catch (IOException failed) {
      throw new TlsFilesException(path + " cannot be read: " + failed.getMessage(), failed);
    }
  }

  List<Block> blocks() {
    return blocks;
  }

  boolean isEmpty() {
    return blocks.isEmpty() && FileKind.of(bytes) == FileKind.EMPTY;
  }

  /** Returns the DER value in a block of this file. */
  byte[] decode(Block block) throws TlsFilesException {
    try {
      return Base64.getMimeDecoder().decode(block.text());
    } catch (IllegalArgumentException notBase64) {
      throw damaged(block);
    }
  }

  private TlsFilesException damaged(Block block) {
    return refusal("is damaged: its " + block.type() + " cannot be read. Copy it again");
  }

  /** All distinct certificates of the file, at least one. */
  List<X509Certificate> certificates() throws TlsFilesException {
    Set<X509Certificate> certificates = new LinkedHashSet<>();
    for (Block block : blocks) {
      if (block.type().matches(".*CERTIFICATE|PKCS7|DER")) {
        certificates.addAll(certificates(block));
      }
    }
    if (certificates.isEmpty()) {
      throw lacks("certificate", CERTIFICATE);
    }
    return List.copyOf(certificates);
  }

  private List<X509Certificate> certificates(Block block) throws TlsFilesException {
    try {
      return parse(decode(block)).stream().map(X509Certificate.class::cast).toList();
    } catch (CertificateException malformed) {
      throw block.type().equals(DER) ? lacks("certificate", CERTIFICATE) : damaged(block);
    }
  }

  private static Collection<? extends Certificate> parse(byte[] der) throws CertificateException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    try {
      // This ignores what follows the certificate, as in a TRUSTED CERTIFICATE of openssl.
      return List.of(factory.generateCertificate(new ByteArrayInputStream(der)));
    } catch (CertificateException perhapsPkcs7) {
      return factory.generateCertificates(new ByteArrayInputStream(der));
    }
  }

  /**
   * Returns the refusal of a file without the expected content. It says what the file holds.
   *
   * @param content the name of the expected content
   * @param type its label in a PEM file
   */
  TlsFilesException lacks(String content, String type) {
    String start = "holds no " + content;
    String form = "it must be in PEM format and contain the line -----BEGIN " + type + "-----";
    if (blocks.isEmpty()) {
      FileKind kind = FileKind.of(bytes);
      String text = new String(bytes, StandardCharsets.ISO_8859_1).strip();
      if (text.startsWith("LS0tLS1CRUdJT")) {
        return refusal(
            start
                + ". It is encoded in base64, as in a Kubernetes secret: decode it with base64 -d");
      }
      return refusal(start + (kind == null ? ": " + form : ". It is " + kind.description()));
    }
    String found = blocks.getFirst().type();
    return refusal(
        start
            + switch (found) {
              case DER ->
                  " in DER: it is damaged, encrypted or something else. Give the "
                      + content
                      + " itself, without a password";
              case "CERTIFICATE REQUEST", "NEW CERTIFICATE REQUEST" ->
                  " but a CERTIFICATE REQUEST, from which a CA has yet to create the certificate";
              default -> " but " + (found.matches("[EOR].*") ? "an " : "a ") + found + ": " + form;
            });
  }

  /** Returns an exception whose message is the path of this file and then {@code cause}. */
  TlsFilesException refusal(String cause) {
    return new TlsFilesException(path + " " + cause);
  }

  /** Encodes certificates as the blocks of a PEM file. */
  static String pem(List<X509Certificate> certificates) {
    return certificates.stream().map(PemFile::pem).collect(Collectors.joining());
  }

  private static String pem(X509Certificate certificate) {
    try {
      return pem(CERTIFICATE, certificate.getEncoded());
    } catch (CertificateException unencodable) {
      throw new IllegalStateException("a certificate that was read has no encoding", unencodable);
    }
  }

  /** Encodes one block of a PEM file. */
  static String pem(String type, byte[] der) {
    byte[] lineEnd = {'\n'};
    return "-----BEGIN "
        + type
        + "-----\n"
        + Base64.getMimeEncoder(LINE_CHARS, lineEnd).encodeToString(der)
        + "\n-----END "
        + type
        + "-----\n";
  }

  /**
   * Replaces a file atomically and durably. Only its owner can read it, even while it is written.
   */
  static void write(Path path, String pem) throws IOException {
    write(path, pem, Disk.LOCAL);
  }

  /** As {@link #write(Path, String)}. {@code disk} renames the file and forces its directory. */
  static void write(Path path, String pem, Disk disk) throws IOException {
    Path unfinished = path.resolveSibling(path.getFileName() + ".new");
    Files.deleteIfExists(unfinished);
    Set<StandardOpenOption> create =
        EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    try (FileChannel file =
        FileChannel.open(
            unfinished,
            create,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
      ByteBuffer remaining = StandardCharsets.US_ASCII.encode(pem);
      while (remaining.hasRemaining()) {
        file.write(remaining);
      }
      file.force(true);
    }
    disk.rename(unfinished, path);
    disk.forceDirectory(
        Invariant.present(path.toAbsolutePath().getParent(), "a file is in a directory"));
  }
}
