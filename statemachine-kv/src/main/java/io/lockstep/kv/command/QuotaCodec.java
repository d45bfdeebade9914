package io.lockstep.kv.command;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The encodings of quotas and of their failures. */
public final class QuotaCodec {
  static final int SET_QUOTA = 90;

  static final int REACHED = 90;
  static final int NOT_FOUND = 91;
  static final int TOO_MANY = 92;

  private static final List<QuotaSubject.Kind> KINDS = List.of(QuotaSubject.Kind.values());

  private QuotaCodec() {}

  public static void write(ByteWriter out, Quota quota) {
    write(out, quota.subject());
    out.varint(quota.limits().size());
    quota.limits().forEach((limit, max) -> out.u8(codeOf(quota.subject(), limit)).varint(max));
  }

  public static Quota read(ByteReader in) {
    QuotaSubject subject = readSubject(in);
    SortedMap<QuotaLimit, Long> limits = new TreeMap<>();
    QuotaLimit last = null;
    for (int left = FieldCodec.count(in, QuotaLimit.values().length); left > 0; left--) {
      last = Fields.ascending(last, readLimit(in, subject));
      long max = FieldCodec.number(in, QuotaLimit.VALUE_MAX);
      if (max < last.valueMin()) {
        throw new Malformed("the limit " + last.text() + " of a quota is " + max);
      }
      limits.put(last, max);
    }
    return new Quota(subject, limits);
  }

  static void write(ByteWriter out, Failure.OfQuota failure) {
    switch (failure) {
      case Failure.QuotaReached(QuotaSubject subject, QuotaLimit limit, long max, long used) -> {
        write(out.u8(REACHED), subject);
        out.u8(codeOf(subject, limit)).varint(max).varint(used);
      }
      case Failure.QuotaNotFound() -> out.u8(NOT_FOUND);
      case Failure.TooManyQuotas(long limit) -> out.u8(TOO_MANY).varint(limit);
    }
  }

  static Failure readFailure(int tag, ByteReader in) {
    if (tag == REACHED) {
      QuotaSubject subject = readSubject(in);
      return new Failure.QuotaReached(subject, readLimit(in, subject), in.varint(), in.varint());
    }
    return tag == NOT_FOUND ? new Failure.QuotaNotFound() : new Failure.TooManyQuotas(in.varint());
  }

  private static void write(ByteWriter out, QuotaSubject subject) {
    out.u8(Fields.code(KINDS, subject.kind())).bytes(subject.name());
  }

  private static QuotaSubject readSubject(ByteReader in) {
    QuotaSubject.Kind kind = Fields.constant(KINDS, in);
    if (kind == QuotaSubject.Kind.USER) {
      return QuotaSubject.user(FieldCodec.text(in));
    }
    Bytes prefix = FieldCodec.bytes(in, Limits.NAME_BYTES_MAX);
    if (prefix.isEmpty()) {
      throw new Malformed("the prefix of a quota is empty");
    }
    return QuotaSubject.prefix(prefix);
  }

  private static int codeOf(QuotaSubject subject, QuotaLimit limit) {
    return Fields.code(QuotaLimit.of(subject.kind()), limit);
  }

  private static QuotaLimit readLimit(ByteReader in, QuotaSubject subject) {
    return Fields.constant(QuotaLimit.of(subject.kind()), in);
  }
}
