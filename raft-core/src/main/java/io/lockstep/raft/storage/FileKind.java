package io.lockstep.raft.storage;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Kinds of files that operators pass by mistake for a certificate or a backup. Their first bytes
 * identify them.
 */
public enum FileKind {
  GZIP("\\x1f\\x8b", "compressed with gzip: decompress it first"),
  ZSTD("\\x28\\xb5\\x2f\\xfd", "compressed with zstd: decompress it first"),
  XZ("\\xfd7zXZ", "compressed with xz: decompress it first"),
  BZIP2("BZh\\d", "compressed with bzip2: decompress it first"),
  ZIP("PK\\x03\\x04", "a zip archive: unpack it first"),
  TAR(".{257}ustar", "a tar archive: unpack it first"),
  ENCRYPTED("Salted__|age-encryption|-----BEGIN (PGP MESSAGE|AGE)", "encrypted: decrypt it first"),
  ETCD(".{16}\\xed\\xda\\x0c\\xed", "a snapshot of etcd, which Lockstep cannot read"),
  JAVA_KEY_STORE(
      "\\xfe\\xed\\xfe\\xed|\\xce\\xce\\xce\\xce",
      "a Java key store: export its content in PEM format"),
  PKCS12(
      "\\x30(\\x80|\\x82..)\\x02\\x01\\x03",
      "a PKCS #12 file: convert it with openssl pkcs12 -nodes -in FILE -out NEW_FILE"),
  WEB_PAGE(
      "(\\xef\\xbb\\xbf)?\\s*(?i)<(!doctype|html|head|body|\\?xml)",
      "a web page, probably the error page of a failed download: download the file again"),
  EMPTY("(\\xef\\xbb\\xbf)?\\s*\\z", "empty: copy or create it again");

  /** The number of bytes that {@link #of} looks at. */
  public static final int START_BYTES = 512;

  @SuppressWarnings("ImmutableEnumChecker") // A Pattern is immutable.
  private final Pattern start;

  private final String description;

  FileKind(String start, String description) {
    this.start = Pattern.compile(start, Pattern.DOTALL);
    this.description = description;
  }

  /** Returns the kind of the file that begins with these bytes; null if it is none of them. */
  public static @Nullable FileKind of(byte[] bytes) {
    String text =
        new String(bytes, 0, Math.min(bytes.length, START_BYTES), StandardCharsets.ISO_8859_1);
    for (FileKind kind : values()) {
      if (kind.start.matcher(text).lookingAt()) {
        return kind;
      }
    }
    return null;
  }

  /** Completes the sentence "The file is ...", and says what to do. */
  public String description() {
    return description;
  }
}
