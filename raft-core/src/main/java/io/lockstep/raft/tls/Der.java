package io.lockstep.raft.tls;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/**
 * The few operations on DER values that reading keys and certificates needs. A running node has no
 * ASN.1 library on its class path.
 */
final class Der {
  static final int SEQUENCE = 0x30;
  static final int OCTETS = 0x04;
  private static final int INTEGER = 0x02;
  private static final int BITS = 0x03;
  private static final int OBJECT_ID = 0x06;
  private static final int SET = 0x31;

  private Der() {}

  /**
   * Returns the label that this value would have in a PEM file, judged by the tags of its first
   * elements. Returns an empty text for an unknown value.
   */
  static String label(byte[] der) {
    if (at(der, 0) != SEQUENCE) {
      return "";
    }
    int first = content(der, 0);
    int second = end(der, first);
    return switch (at(der, first)) {
      case OBJECT_ID -> "PKCS7";
      case INTEGER ->
          switch (at(der, second)) {
            case INTEGER -> "RSA PRIVATE KEY";
            case OCTETS -> "EC PRIVATE KEY";
            default -> at(der, content(der, first)) == 3 ? "PKCS12" : "PRIVATE KEY";
          };
      case SEQUENCE ->
          switch (at(der, second)) {
            case OCTETS -> "ENCRYPTED PRIVATE KEY";
            case BITS -> "PUBLIC KEY";
            default -> isRequest(der, content(der, first)) ? "CERTIFICATE REQUEST" : "CERTIFICATE";
          };
      default -> "";
    };
  }

  /** A request begins with a version and a name; a certificate has an algorithm before a name. */
  private static boolean isRequest(byte[] der, int version) {
    return at(der, version) == INTEGER && at(der, content(der, end(der, version))) == SET;
  }

  /** Whether the bytes begin with a complete sequence, as each certificate and key does. */
  static boolean isSequence(byte[] der) {
    return at(der, 0) == SEQUENCE && end(der, 0) <= der.length;
  }

  /** Returns the first element of a sequence, with its tag and length. */
  static byte[] firstElement(byte[] der) {
    int first = content(der, 0);
    return Arrays.copyOfRange(der, first, end(der, first));
  }

  /** Encodes a value of less than 64 KiB. */
  static byte[] value(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xFF) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7F) {
      out.write(0x81);
    }
    out.write(length);
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  /** The position of the content of the value at {@code start}. */
  private static int content(byte[] der, int start) {
    int first = at(der, start + 1);
    return start + 2 + (first < 0x80 ? 0 : first & 0x7F);
  }

  /** The position after the value at {@code start}. It may be beyond the end of the array. */
  private static int end(byte[] der, int start) {
    int content = content(der, start);
    int first = at(der, start + 1);
    long length = first < 0x80 ? first : 0;
    for (int i = start + 2; i < content && length <= der.length; i++) {
      length = length << 8 | at(der, i);
    }
    return (int) Math.min(content + length, der.length + 1L);
  }

  /** Returns 0 beyond the end of the array. */
  private static int at(byte[] der, int position) {
    return position < der.length ? der[position] & 0xFF : 0;
  }
}
