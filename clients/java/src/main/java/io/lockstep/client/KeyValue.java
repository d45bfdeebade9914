package io.lockstep.client;

import java.util.Optional;

/**
 * A key with its value.
 *
 * @param key the key
 * @param value the value
 * @param contentType the media type of the value
 * @param createRevision the revision at which the key was created
 * @param modRevision the revision of the last write, for {@link Condition#ifRevision}
 * @param version the number of writes since the key was created
 * @param lease the id of the lease with which the key ends, if it has one
 * @param stamp the time and author of the last write; empty in the result of a transaction
 */
public record KeyValue(
    Bytes key,
    Bytes value,
    String contentType,
    long createRevision,
    long modRevision,
    long version,
    Optional<String> lease,
    Optional<Stamp> stamp) {

  /** Decodes the value as {@link Bytes#text} does. To write it back, use {@link #value}. */
  public String text() {
    return value.text();
  }
}
