package io.lockstep.client;

import io.lockstep.client.internal.Guard;
import io.lockstep.client.internal.TransactionPart;

/**
 * A condition of a {@link Transaction}. It compares the state before the transaction. A key that
 * does not exist has 0 as its revisions and version. Do not implement this interface.
 */
public interface Comparison {
  /** Compares the stored number or value, on the left, with the given one. */
  enum Operator {
    /** The stored one is equal. */
    EQUAL,
    /** The stored one differs. */
    NOT_EQUAL,
    /** The stored one is less. */
    LESS,
    /** The stored one is greater. */
    GREATER
  }

  /** The comparisons of one key, or of every key with a prefix. */
  interface Subject {
    /** The key exists; for a prefix, at least one key. */
    Comparison exists();

    /** The key does not exist; for a prefix, no key. */
    Comparison isAbsent();

    /** Compares {@link KeyValue#modRevision}. */
    Comparison modRevision(Operator operator, long revision);

    /** Compares {@link KeyValue#createRevision}. */
    Comparison createRevision(Operator operator, long revision);

    /** Compares {@link KeyValue#version}. */
    Comparison version(Operator operator, long version);

    /** Compares the bytes of the value. The comparison is false if the key does not exist. */
    Comparison value(Operator operator, Bytes value);

    /** Compares the bytes of the value with a text. */
    default Comparison value(Operator operator, String value) {
      return value(operator, Bytes.of(value));
    }

    /**
     * Compares the value as the number of a counter. A key that does not exist counts as 0. The
     * comparison is false if the value is no such number.
     */
    Comparison value(Operator operator, long number);

    /** The key is on the lease with this id. */
    Comparison hasLease(String leaseId);
  }

  /** Begins a comparison of one key. */
  static Subject key(Bytes key) {
    return TransactionPart.subject(key, false);
  }

  /** Begins a comparison of one key. */
  static Subject key(String key) {
    return key(Bytes.of(key));
  }

  /** Begins a comparison that every key with the prefix must fulfil. */
  static Subject prefix(Bytes prefix) {
    return TransactionPart.subject(prefix, true);
  }

  /** Begins a comparison that every key with the prefix must fulfil. */
  static Subject prefix(String prefix) {
    return prefix(Bytes.of(prefix));
  }

  /** The cluster still counts this grant as held, as for {@link Condition#ifHeld}. */
  static Comparison held(Grant grant) {
    return Guard.of(grant).comparison();
  }

  /** The lease with this id has not ended. */
  static Comparison leaseAlive(String leaseId) {
    return TransactionPart.leaseAlive(leaseId);
  }
}
