package io.lockstep.kv.tree;

import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An IPv4 or IPv6 address, and how many of its first bits count. The class parses addresses itself,
 * because members with different JDKs must agree on them.
 */
record IpRange(Bytes address, int bits) {
  private static final int V4_BYTES = 4;
  private static final int V6_BYTES = 16;

  /** Reads {@code address} or {@code address/bits}; null if the text is neither. */
  static @Nullable IpRange parse(String text) {
    int slash = text.indexOf('/');
    String host = slash < 0 ? text : text.substring(0, slash);
    byte[] address = host.indexOf(':') < 0 ? v4(host) : v6(host);
    if (address == null) {
      return null;
    }
    int all = address.length * Byte.SIZE;
    int bits = slash < 0 ? all : number(text.substring(slash + 1), 10, all);
    return bits < 0 ? null : new IpRange(Bytes.wrap(address), bits);
  }

  /** Reads the address of a client, without the zone that an IPv6 address can end with. */
  static @Nullable IpRange ofClient(String text) {
    int zone = text.indexOf('%');
    return parse(zone < 0 ? text : text.substring(0, zone));
  }

  boolean contains(IpRange client) {
    int whole = bits / Byte.SIZE;
    if (client.address.length() != address.length()
        || address.commonLength(client.address, 0) < whole) {
      return false;
    }
    int rest = bits % Byte.SIZE;
    return rest == 0
        || ((address.at(whole) ^ client.address.at(whole)) & 0xff) >> (Byte.SIZE - rest) == 0;
  }

  private static byte @Nullable [] v4(String text) {
    String[] parts = text.split("\\.", -1);
    if (parts.length != V4_BYTES) {
      return null;
    }
    byte[] address = new byte[V4_BYTES];
    for (int i = 0; i < V4_BYTES; i++) {
      int value = number(parts[i], 10, 0xff);
      if (value < 0) {
        return null;
      }
      address[i] = (byte) value;
    }
    return address;
  }

  private static byte @Nullable [] v6(String text) {
    int gap = text.indexOf("::");
    List<String> head = groups(gap < 0 ? text : text.substring(0, gap));
    List<String> tail = groups(gap < 0 ? "" : text.substring(gap + 2));
    int bytes = 2 * (head.size() + tail.size());
    byte[] address = new byte[V6_BYTES];
    return (gap < 0 ? bytes == V6_BYTES : bytes < V6_BYTES)
            && fill(address, 0, head)
            && fill(address, V6_BYTES - 2 * tail.size(), tail)
        ? address
        : null;
  }

  private static List<String> groups(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(":", -1));
  }

  private static boolean fill(byte[] address, int from, List<String> groups) {
    for (int i = 0; i < groups.size(); i++) {
      int value = groups.get(i).length() > 4 ? -1 : number(groups.get(i), 16, 0xffff);
      if (value < 0) {
        return false;
      }
      address[from + 2 * i] = (byte) (value >> Byte.SIZE);
      address[from + 2 * i + 1] = (byte) value;
    }
    return true;
  }

  /** Reads ASCII digits; -1 if there are none, or their value is above {@code max}. */
  private static int number(String digits, int radix, int max) {
    int value = digits.isEmpty() ? -1 : 0;
    for (int i = 0; i < digits.length() && value >= 0; i++) {
      int digit = digits.charAt(i) < 0x80 ? Character.digit(digits.charAt(i), radix) : -1;
      value = digit < 0 || value * radix + digit > max ? -1 : value * radix + digit;
    }
    return value;
  }
}
