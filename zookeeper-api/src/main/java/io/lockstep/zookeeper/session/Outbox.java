package io.lockstep.zookeeper.session;

import io.lockstep.frontend.connection.UnsentLimit;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * The frames that wait for the client of a connection, in the order of their revisions. Owned by
 * the loop.
 */
final class Outbox {
  private static final int CHUNK_BYTES = 32 << 10;

  /** No request begins while the client has this much to read. */
  private static final int BACKLOG_BYTES = 256 << 10;

  /** The memory of a piece, without its bytes. */
  private static final int PIECE_BYTES = 32;

  private static final long NO_HOLD = Long.MAX_VALUE;

  private record Held(long revision, Bytes frame) {}

  private final UnsentLimit limit;
  private final SessionRules rules;
  private Queue<Bytes> ready = new ArrayDeque<>();
  private Queue<Held> held = new ArrayDeque<>();

  /** The revision of the next reply is at least this one. Later events wait for that reply. */
  private long holdAfter = NO_HOLD;

  private long readyBytes;
  private int firstPieceSent;

  /** The memory that {@link #limit} counts, with {@link #socketBytes}. */
  private long counted;

  private int socketBytes;
  private boolean hasGrown;
  private long lastZxid;

  Outbox(SessionParts parts) {
    limit = parts.unsent();
    rules = parts.rules();
  }

  /** The zxid of the last reply. The client gets all events up to it before any further frame. */
  long lastZxid() {
    return lastZxid;
  }

  /** Adds a frame that shows no state. */
  void add(List<Bytes> frame) {
    for (Bytes piece : frame) {
      count(PIECE_BYTES + piece.length());
      addReady(piece);
    }
  }

  /** Adds a reply behind the events up to its revision. */
  void addReply(long revision, List<Bytes> frame) {
    releaseUpTo(revision);
    lastZxid = revision;
    add(frame);
  }

  void addEvent(long revision, Bytes frame) {
    count(PIECE_BYTES + frame.length());
    if (held.isEmpty() && rules.eventPrecedes(revision, holdAfter)) {
      addReady(frame);
    } else {
      held.add(new Held(revision, frame));
    }
  }

  /** Makes the events after a revision wait, because they may belong behind an open reply. */
  void holdEventsAfter(long revision) {
    holdAfter = revision;
    releaseUpTo(revision);
  }

  void releaseEvents() {
    holdEventsAfter(NO_HOLD);
  }

  private void releaseUpTo(long revision) {
    while (!held.isEmpty() && rules.eventPrecedes(held.element().revision, revision)) {
      addReady(held.remove().frame);
    }
  }

  private void addReady(Bytes piece) {
    ready.add(piece);
    readyBytes += piece.length();
  }

  boolean isEmpty() {
    return ready.isEmpty();
  }

  /** Whether the client has so much to read that it gets no further reply yet. */
  boolean isBacklogged() {
    return readyBytes >= BACKLOG_BYTES
        || (readyBytes >= UnsentLimit.SMALL_BODY_BYTES && limit.excess() > 0);
  }

  /** Whether the node's limit on unsent bytes allows a large reply. */
  boolean takesLargeReply() {
    return !limit.refuses(counted);
  }

  /** Whether that limit is reached, and this client has more than a small part of it. */
  boolean exceedsLimit() {
    return counted > UnsentLimit.SMALL_BODY_BYTES && limit.refuses(0);
  }

  /** Removes the next bytes for the socket. They count until it has {@link #sent} them. */
  byte[] nextChunk() {
    byte[] chunk = new byte[(int) Math.min(readyBytes, CHUNK_BYTES)];
    for (int at = 0; at < chunk.length; ) {
      Bytes piece = ready.element();
      int length = Math.min(chunk.length - at, piece.length() - firstPieceSent);
      piece.copyTo(firstPieceSent, chunk, at, length);
      at += length;
      firstPieceSent += length;
      if (firstPieceSent == piece.length()) {
        firstPieceSent = 0;
        ready.remove();
        count(-PIECE_BYTES);
      }
    }
    readyBytes -= chunk.length;
    socketBytes += chunk.length;
    return chunk;
  }

  /** The socket is not full. */
  void sent() {
    count(-socketBytes);
    socketBytes = 0;
    if (hasGrown && counted == 0) {
      clear();
    }
  }

  /** Drops all frames, and the arrays of the queues, which never shrink. */
  void clear() {
    count((int) -counted);
    ready = new ArrayDeque<>();
    held = new ArrayDeque<>();
    readyBytes = 0;
    socketBytes = 0;
    hasGrown = false;
  }

  private void count(int bytes) {
    if (bytes != 0) {
      counted += bytes;
      limit.add(bytes);
      hasGrown |= counted > UnsentLimit.SMALL_BODY_BYTES;
    }
  }
}
