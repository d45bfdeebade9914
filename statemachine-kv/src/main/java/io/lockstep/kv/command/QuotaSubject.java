package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;
import java.util.Locale;

/** The key prefix or the user that a quota applies to. Prefixes sort before users. */
public record QuotaSubject(Kind kind, Bytes name) implements Comparable<QuotaSubject> {
  /** The position of a constant is part of the formats. */
  public enum Kind {
    PREFIX,
    USER;

    /** The name in the API. */
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static QuotaSubject prefix(Bytes prefix) {
    return new QuotaSubject(Kind.PREFIX, prefix);
  }

  public static QuotaSubject user(String name) {
    return new QuotaSubject(Kind.USER, Bytes.utf8(name));
  }

  @Override
  public int compareTo(QuotaSubject other) {
    int order = kind.compareTo(other.kind);
    return order != 0 ? order : name.compareTo(other.name);
  }
}
