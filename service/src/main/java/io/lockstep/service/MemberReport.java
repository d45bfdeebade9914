package io.lockstep.service;

import io.lockstep.kv.command.Level;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.PredecessorMember;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.raft.tls.TlsIdentity;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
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
 * @param certificate null without TLS
 * @param zone empty if it has none
 * @param commit the commit of its program; empty if it is unknown
 * @param predecessorMembers the members of a replaced cluster that try to connect to it
 * @param clients null while it starts or stops
 * @param files null if its limit on open files suffices
 * @param facesNetwork whether one of its ports for clients does not listen only on loopback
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
    List<String> authorities,
    @Nullable Certificate certificate,
    String zone,
    String commit,
    List<PredecessorMember> predecessorMembers,
    Bottlenecks bottlenecks,
    ClientPorts ports,
    @Nullable ClientLoad clients,
    SnapshotStrain strain,
    @Nullable FileShortage files,
    LevelSupport levelSupport,
    boolean facesNetwork,
    AuditHealth audit) {
  private static final int INITIAL_BYTES = 256;
  private static final int AUTHORITIES_MAX = 16;

  /**
   * The part of a report that shows whether members accept each other's certificates. It identifies
   * a CA by a hash of its name and public key, because two CAs may have one name, and a CA may have
   * several certificates. The hashes serve only for warnings, not for authentication.
   *
   * @param issuer the name of the CA that issued the member's certificate
   * @param issuerHashes the CAs that the certificate depends on: its issuer first, a trusted CA
   *     last
   * @param trustedHashes the CAs that the member trusts; empty if they are too many to report
   */
  public record Certificate(String issuer, List<Long> issuerHashes, List<Long> trustedHashes) {
    private static final int TRUSTED_MAX = 256;

    /** Describes the certificate of a member. */
    public static Certificate of(TlsIdentity tls) {
      return new Certificate(
          tls.certificate().getIssuerX500Principal().getName(),
          hashes(tls.issuers()),
          tls.authorities().size() > TRUSTED_MAX ? List.of() : hashes(tls.authorities()));
    }

    /** Whether this member is known to trust none of the CAs that {@code other} depends on. */
    public boolean rejects(Certificate other) {
      return !trustedHashes.isEmpty() && Collections.disjoint(trustedHashes, other.issuerHashes);
    }

    private static List<Long> hashes(List<X509Certificate> authorities) {
      return authorities.stream().map(Certificate::hash).toList();
    }

    private static long hash(X509Certificate authority) {
      try {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(authority.getSubjectX500Principal().getEncoded());
        return ByteBuffer.wrap(digest.digest(authority.getPublicKey().getEncoded())).getLong();
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException("every JDK has SHA-256", e);
      }
    }

    void write(ByteWriter out) {
      out.text(issuer).varint(issuerHashes.size());
      issuerHashes.forEach(out::i64);
      out.varint(trustedHashes.size());
      trustedHashes.forEach(out::i64);
    }

    static Certificate read(ByteReader in) {
      return new Certificate(in.text(), readHashes(in), readHashes(in));
    }

    private static List<Long> readHashes(ByteReader in) {
      int count = in.count();
      List<Long> hashes = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        hashes.add(in.i64());
      }
      return List.copyOf(hashes);
    }
  }

  /** Creates this node's own report. */
  static MemberReport of(
      CoordinatorParts parts,
      RaftStatus status,
      @Nullable ClientLoad clients,
      boolean facesNetwork,
      AuditHealth audit,
      long nowNanos) {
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
        tls == null ? List.of() : namesOf(tls),
        tls == null ? null : Certificate.of(tls),
        host.zone(),
        host.commit(),
        parts.transport().predecessorMembers(),
        Bottlenecks.of(parts, status.membership().members()),
        host.ports(),
        clients,
        SnapshotStrain.of(parts),
        host.files(),
        host.levelSupport().get(),
        facesNetwork,
        audit);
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
    out.bool(certificate != null);
    if (certificate != null) {
      certificate.write(out);
    }
    out.text(zone).text(commit).varint(predecessorMembers.size());
    for (PredecessorMember member : predecessorMembers) {
      NodeId node = member.node();
      out.text(member.host()).text(node == null ? "" : node.text()).text(member.cluster());
    }
    bottlenecks.write(out);
    ports.write(out);
    out.bool(clients != null);
    if (clients != null) {
      clients.write(out);
    }
    out.u8(strain.code).bool(files != null);
    if (files != null) {
      files.write(out);
    }
    out.varint(0); // reserved
    levelSupport.write(out);
    return out.bool(facesNetwork).u8(audit.code).toBytes();
  }

  /** Also reads the shorter report of a member that is too old, so that a warning can name it. */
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
        texts(in),
        in.remaining() > 0 && in.bool() ? Certificate.read(in) : null,
        in.remaining() > 0 ? in.text() : "",
        in.remaining() > 0 ? in.text() : "",
        in.remaining() > 0 ? predecessorMembers(in) : List.of(),
        in.remaining() > 0 ? Bottlenecks.read(in) : Bottlenecks.NONE,
        in.remaining() > 0 ? ClientPorts.read(in) : ClientPorts.NONE,
        in.remaining() > 0 && in.bool() ? ClientLoad.read(in) : null,
        in.remaining() > 0 ? SnapshotStrain.ofCode(in.u8()) : SnapshotStrain.NONE,
        in.remaining() > 0 && in.bool() ? FileShortage.read(in) : null,
        levelSupport(in),
        in.remaining() > 0 && in.bool(),
        in.remaining() > 0 ? AuditHealth.ofCode(in.u8()) : AuditHealth.WRITING);
  }

  private static LevelSupport levelSupport(ByteReader in) {
    if (in.remaining() > 0) {
      in.varint(); // reserved
    }
    return in.remaining() > 0 ? LevelSupport.read(in) : LevelSupport.FRESH;
  }

  private static List<PredecessorMember> predecessorMembers(ByteReader in) {
    List<PredecessorMember> members = new ArrayList<>();
    for (int left = in.count(); left > 0; left--) {
      String host = in.text();
      String node = in.text();
      try {
        members.add(
            new PredecessorMember(host, node.isEmpty() ? null : new NodeId(node), in.text()));
      } catch (IllegalArgumentException invalid) {
        throw new ByteReader.Malformed(String.valueOf(invalid.getMessage()));
      }
    }
    return List.copyOf(members);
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
