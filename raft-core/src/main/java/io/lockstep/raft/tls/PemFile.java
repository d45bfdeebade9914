package io.lockstep.raft.tls;

import io.lockstep.raft.Invariant;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.storage.Disk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A file with certificates or a key, either in PEM format or as a single DER value. A PEM file may
 * have any line endings, a byte-order mark, and other text around its blocks.
 */
final class PemFile {
  private static final String CERTIFICATE = "CERTIFICATE";

  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);
  private static final byte DER_SEQUENCE = 0x30;
  private static final int LINE_CHARS = 64;

  private final Path path;
  private final List<Block> blocks;

  /**
   * One PEM block, or the whole content of a DER file.
   *
   * @param type the label in the {@code BEGIN} line, such as {@code PRIVATE KEY}; empty in a DER
   *     file
   * @param text the lines between the {@code BEGIN} and {@code END} lines
   * @param der the decoded value
   */
  record Block(String type, String text, Bytes der) {}

  private PemFile(Path path, List<Block> blocks) {
    this.path = path;
    this.blocks = blocks;
  }

  static PemFile read(Path path) throws TlsFilesException {
    byte[] bytes;
    try {
      bytes = Files.readAllBytes(path);
    } catch (NoSuchFileException missing) {
      throw new TlsFilesException(path + " is missing", missing);
    } catch (AccessDeniedException denied) {
      throw new TlsFilesException(
          path + " cannot be read: permission denied. Make the user that runs the node its owner",
          denied);
    } catch (IOException failed) {
      throw new TlsFilesException(path + " cannot be read: " + failed.getMessage(), failed);
    }
    List<Block> blocks = new ArrayList<>();
    Matcher found = BLOCK.matcher(new String(bytes, encoding(bytes)));
    while (found.find()) {
      blocks.add(new Block(found.group(1), found.group(2), decode(path, found.group(2))));
    }
    if (blocks.isEmpty() && bytes.length > 0 && bytes[0] == DER_SEQUENCE) {
      blocks.add(new Block("", "", Bytes.wrap(bytes)));
    }
    return new PemFile(path, blocks);
  }

  /** Detects UTF-16 by its byte-order mark, because PowerShell writes files in UTF-16. */
  private static Charset encoding(byte[] bytes) {
    boolean utf16 =
        bytes.length > 1
            && (bytes[0] == (byte) 0xFE && bytes[1] == (byte) 0xFF
                || bytes[0] == (byte) 0xFF && bytes[1] == (byte) 0xFE);
    return utf16 ? StandardCharsets.UTF_16 : StandardCharsets.ISO_8859_1;
  }

  private static Bytes decode(Path path, String text) throws TlsFilesException {
    try {
      return Bytes.wrap(Base64.getMimeDecoder().decode(text));
    } catch (IllegalArgumentException cutOff) {
      throw new TlsFilesException(path + " is damaged: copy it again", cutOff);
    }
  }

  List<Block> blocks() {
    return blocks;
  }

  /** All certificates of the file, at least one. */
  List<X509Certificate> certificates() throws TlsFilesException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Block block : blocks) {
      if (block.type().isEmpty() || block.type().endsWith(CERTIFICATE)) {
        certificates.add(certificate(block.der()));
      }
    }
    if (certificates.isEmpty()) {
      throw new TlsFilesException(
          path
              + " holds no certificate"
              + (blocks.isEmpty() ? "" : " but a " + blocks.getFirst().type())
              + ": it must be in PEM format and contain the line -----BEGIN CERTIFICATE-----");
    }
    return certificates;
  }

  private X509Certificate certificate(Bytes der) throws TlsFilesException {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(der.toArray()));
    } catch (CertificateException malformed) {
      throw new TlsFilesException(
          path + " holds no readable certificate: copy or create it again", malformed);
    }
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

  /** Writes a file that everybody may read. The file is replaced atomically and durably. */
  static void write(Path path, String pem) throws IOException {
    write(path, pem, "rw-r--r--", Disk.LOCAL);
  }

  /**
   * As {@link #write(Path, String)}, but only the owner can read the file, even while it is
   * written.
   */
  static void writeSecret(Path path, String pem) throws IOException {
    write(path, pem, "rw-------", Disk.LOCAL);
  }

  /** Writes a file with these permissions. {@code disk} renames it and forces its directory. */
  static void write(Path path, String pem, String permissions, Disk disk) throws IOException {
    Path unfinished = path.resolveSibling(path.getFileName() + ".new");
    Files.deleteIfExists(unfinished);
    Set<StandardOpenOption> create =
        EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    try (FileChannel file =
        FileChannel.open(
            unfinished,
            create,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions)))) {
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
