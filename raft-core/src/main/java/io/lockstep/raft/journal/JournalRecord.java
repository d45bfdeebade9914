package io.lockstep.raft.journal;

/**
 * One record of the journal, without its payload.
 *
 * @param kindCode the code of the entry's kind; 0 for other records
 * @param segment the number of the segment that contains the record
 * @param sequence the sequence number of the record. Numbers start at 1 and continue without gaps
 *     across segments.
 * @param forcedUpTo the highest sequence number that was forced when the record was written
 * @param index the entry's index; in a header, the index of the last entry before the segment; 0 in
 *     a mark
 * @param term the entry's term; in a header, the term of the last entry before the segment; 0 in a
 *     mark
 * @param clusterTimeMillis the entry's cluster time; 0 for other records
 */
record JournalRecord(
    Type type,
    int kindCode,
    long segment,
    long sequence,
    long forcedUpTo,
    long index,
    long term,
    long clusterTimeMillis) {

  /** The codes are part of the disk format: never renumber. */
  enum Type {
    /** The first record of a segment; its payload is a {@link SegmentHeader}. */
    HEADER(1),
    /** An entry of the log. It replaces all earlier entries with the same or a higher index. */
    ENTRY(2),
    /**
     * A record without an entry. It only states, in {@code forcedUpTo}, which records were forced.
     */
    MARK(3);

    private final int code;

    Type(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }

    static boolean isKnown(int code) {
      return code >= HEADER.code && code <= MARK.code;
    }

    /** The type with this code, which must be {@linkplain #isKnown known}. */
    static Type ofCode(int code) {
      return switch (code) {
        case 1 -> HEADER;
        case 2 -> ENTRY;
        case 3 -> MARK;
        default -> throw new IllegalArgumentException("unknown record type " + code);
      };
    }
  }
}
