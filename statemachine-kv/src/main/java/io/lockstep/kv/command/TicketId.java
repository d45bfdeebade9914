package io.lockstep.kv.command;

import io.lockstep.kv.map.Digestible;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a waiter in the queue of a lock, and later its grant. Ids are never reused, and they
 * sort in the order of their creation.
 *
 * @param index the log index of the entry that created the ticket; positive
 * @param nonce a random number from the command
 */
public record TicketId(long index, long nonce) implements Comparable<TicketId>, Digestible {
  /** Returns the id whose {@link #toString} is {@code text}; null if there is none. */
  public static @Nullable TicketId parse(String text) {
    GeneratedId.Parts parts = text.startsWith("t-") ? GeneratedId.parse(text.substring(2)) : null;
    return parts == null ? null : new TicketId(parts.index(), parts.nonce());
  }

  @Override
  public int compareTo(TicketId other) {
    return GeneratedId.compare(index, nonce, other.index, other.nonce);
  }

  /** Clients must not interpret this text. */
  @Override
  public String toString() {
    return "t-" + GeneratedId.print(index, nonce);
  }

  @Override
  public String digestText() {
    return "t-" + GeneratedId.print(index, nonce);
  }
}
