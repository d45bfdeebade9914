package io.lockstep.http.service;

import io.lockstep.kv.command.Level;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.raft.tls.TlsIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A member's report about itself, which it sends to the other members.
 *
 * @param levelMax the newest {@link Level} that its program supports
 * @param firstIndex the first entry of its log that is not compacted
 * @param version the version of its program; may be empty
 * @param diskFreeBytes the free space on the disk of its data directory; negative if unknown
 * @param diskShort whether the free space on its log disk is at or below the reserve
 * @param stalenessMillis the maximum age of its state; negative if no leader has confirmed it
 * @param certificateExpiresSeconds when its certificate expires, in seconds since 1970; negative
 *     without TLS
 * @param authorities the names of the CAs that it trusts
 */
public record MemberReport(
    int levelMax,
    long firstIndex,
    long lastIndex,
    long appliedIndex,
    String version,
    long diskFreeBytes,
    boolean diskShort,
    long stalenessMillis,
    long certificateExpiresSeconds,
    List<String> authorities) {
  private static final int INITIAL_BYTES = 256;
  private static final int AUTHORITIES_MAX = 16;

  /** Creates this node's own report. */
  static MemberReport of(CoordinatorParts parts, RaftStatus status, long nowNanos) {
    HostInfo host = parts.host();
    @Nullable TlsIdentity tls = host.tls().get();
    return new MemberReport(
        Level.NEWEST,
        status.firstIndex(),
        status.lastLog().index(),
        status.appliedIndex(),
        host.version(),
        host.diskFreeBytes().getAsLong(),
        parts.raft().room() != Room.AMPLE,
        status.confirmedAtNanos() == RaftStatus.NEVER
            ? -1
            : TimeUnit.NANOSECONDS.toMillis(Math.max(0, nowNanos - status.confirmedAtNanos())),
        tls == null ? -1 : tls.expires().getEpochSecond(),
        tls == null ? List.of() : namesOf(tls));
  }

  private static List<String> namesOf(TlsIdentity tls) {
    return tls.authorities().stream()
        .limit(AUTHORITIES_MAX)
        .map(authority -> authority.getSubjectX500Principal().getName())
        .toList();
  }

  /**
   * Encodes the report. Later versions of Lockstep append fields, and earlier versions ignore
   * these. So a field must never be removed.
   */
  Bytes encode() {
    ByteWriter out =
        new ByteWriter(INITIAL_BYTES)
            .varint(levelMax)
            .varint(firstIndex)
            .varint(lastIndex)
            .varint(appliedIndex)
            .text(version)
            .i64(diskFreeBytes)
            .bool(diskShort)
            .i64(stalenessMillis)
            .i64(certificateExpiresSeconds)
            .varint(authorities.size());
    authorities.forEach(out::text);
    return out.toBytes();
  }

  static MemberReport decode(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    return new MemberReport(
        (int) Math.min(in.varint(), Integer.MAX_VALUE),
        in.varint(),
        in.varint(),
        in.varint(),
        in.text(),
        in.i64(),
        in.bool(),
        in.i64(),
        in.i64(),
        texts(in));
  }

  private static List<String> texts(ByteReader in) {
    int count = in.count();
    List<String> texts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      texts.add(in.text());
    }
    return List.copyOf(texts);
  }
}
