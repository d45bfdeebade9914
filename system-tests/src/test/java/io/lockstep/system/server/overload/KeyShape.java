package io.lockstep.system.server.overload;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * The ways in which the keys under one prefix can be at a limit. Long keys and values differ only
 * at their end, and the order of the values is unrelated to that of the keys.
 */
enum KeyShape {
  /** Each key has {@link OpenWatches} of every form. */
  WATCHED(4, 20, 8),
  /** One of the keys has a long history. */
  REWRITTEN(100, 20, 8),
  /** Each key has a lease of its own, and calls wait for the etcd lock that the keys form. */
  CONTENDED(9_000, 20, 8),
  NUMEROUS(100_000, 20, 8),
  /** All keys are on one lease. */
  LONG(9_990, Variant.KEY_BYTES_MAX, 8),
  HEAVY(64, 20, 1 << 20);

  private static final int PRIME = 1_000_003;

  final int count;
  final int keyBytes;
  final int valueBytes;

  KeyShape(int count, int keyBytes, int valueBytes) {
    this.count = count;
    this.keyBytes = keyBytes;
    this.valueBytes = valueBytes;
  }

  /** The prefix of the keys, without its slash. */
  String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  String key(int number) {
    return endingIn(text() + "/", number, keyBytes);
  }

  /** Ten prefixes that divide the keys. */
  List<String> parts() {
    String common = key(0).substring(0, keyBytes - Integer.toString(count - 1).length());
    return IntStream.range(0, 10).mapToObj(digit -> common + digit).toList();
  }

  String value(int number) {
    return endingIn("", number * 618_034L % PRIME, valueBytes);
  }

  private static String endingIn(String start, long number, int bytes) {
    String end = Long.toString(number);
    return start + "0".repeat(bytes - start.length() - end.length()) + end;
  }
}
