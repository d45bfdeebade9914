package io.lockstep.raft.peer;

import io.lockstep.raft.Invariant;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.tls.TlsSource;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The options of the connections to peers.
 *
 * @param listen the address to listen on
 * @param cluster the address of each node of {@code --cluster}, including this one
 * @param limits limits of memory and connections
 * @param times timeouts and pauses
 * @param tls the certificate of this node; null for connections without TLS, which are allowed only
 *     on loopback addresses
 */
public record PeerOptions(
    PeerAddress listen,
    SortedMap<NodeId, PeerAddress> cluster,
    Limits limits,
    Times times,
    @Nullable TlsSource tls) {
  public PeerOptions {
    cluster = Collections.unmodifiableSortedMap(new TreeMap<>(cluster));
    for (PeerAddress address : cluster.values()) {
      if (address.port() == 0) {
        throw new IllegalArgumentException("--cluster needs the port of each node, not " + address);
      }
    }
  }

  /** Creates options without TLS. */
  public PeerOptions(
      PeerAddress listen, SortedMap<NodeId, PeerAddress> cluster, Limits limits, Times times) {
    this(listen, cluster, limits, times, null);
  }

  /** These options, with mutual TLS on all connections. */
  public PeerOptions withTls(TlsSource source) {
    return new PeerOptions(listen, cluster, limits, times, source);
  }

  /**
   * These options, for the only founder of a cluster that cannot replace an existing one. It forms
   * its cluster without waiting for a veto.
   */
  public PeerOptions withoutFoundingWait() {
    Times atOnce =
        new Times(
            times.connectMillis,
            times.handshakeMillis,
            times.pingMillis,
            times.pingsUnansweredMax,
            times.reconnectMillisMin,
            times.reconnectMillisMax,
            times.probeMillis,
            /* foundingMillis= */ 0,
            times.snapshotStallMillis);
    return new PeerOptions(listen, cluster, limits, atOnce, tls);
  }

  /** The defaults, without TLS. */
  public static PeerOptions of(PeerAddress listen, SortedMap<NodeId, PeerAddress> cluster) {
    return new PeerOptions(listen, cluster, Limits.DEFAULT, Times.DEFAULT);
  }

  /**
   * Limits of memory and connections.
   *
   * @param frameBytesMax the longest frame, sent or received
   * @param serviceBytesMax the longest service message
   * @param outgoingBytesMax the maximum size of the send queue for one peer
   * @param writeBytesMax about how many bytes one socket write contains
   * @param incomingMax the maximum number of open incoming connections
   */
  public record Limits(
      int frameBytesMax,
      int serviceBytesMax,
      long outgoingBytesMax,
      int writeBytesMax,
      int incomingMax) {
    /**
     * The default limits. A frame has room for a batch of 1 MiB and one more entry of the largest
     * size. Earlier releases accept service messages of only 2 MiB.
     */
    public static final Limits DEFAULT = new Limits(4 << 20, 3_840 << 10, 32L << 20, 256 << 10, 64);

    public Limits {
      Invariant.check(
          serviceBytesMax > 0 && serviceBytesMax < frameBytesMax,
          "a service message fits a frame",
          serviceBytesMax,
          frameBytesMax);
      Invariant.check(
          outgoingBytesMax >= frameBytesMax,
          "the longest frame fits the queue",
          outgoingBytesMax,
          frameBytesMax);
      Invariant.check(writeBytesMax > 0 && incomingMax > 0, "limits are positive");
    }
  }

  /**
   * Timeouts and pauses.
   *
   * @param connectMillis how long to wait for a TCP connection
   * @param handshakeMillis how long the handshake may take
   * @param pingMillis the interval between pings
   * @param pingsUnansweredMax how many unanswered pings close an outgoing connection. An incoming
   *     connection closes after {@code pingsUnansweredMax + 1} ping intervals without any bytes.
   * @param reconnectMillisMin the first pause before dialing again. It doubles up to {@code
   *     reconnectMillisMax}, and jitter shortens each pause by up to half.
   * @param reconnectMillisMax the longest such pause
   * @param probeMillis the pause between two probes of a peer during the first start
   * @param foundingMillis how long the only founder of a new cluster waits for members of an
   *     existing one to connect. It must be longer than {@code reconnectMillisMax}, so that each of
   *     them has dialed this node by then. With 0, the founder does not wait
   * @param snapshotStallMillis how long a snapshot transfer may make no progress. It must be longer
   *     than the receiver needs to check and sync the whole snapshot
   */
  public record Times(
      long connectMillis,
      long handshakeMillis,
      long pingMillis,
      int pingsUnansweredMax,
      long reconnectMillisMin,
      long reconnectMillisMax,
      long probeMillis,
      long foundingMillis,
      long snapshotStallMillis) {
    /** The defaults, which suit networks with short round-trip times. */
    public static final Times DEFAULT =
        new Times(
            /* connectMillis= */ 1_000,
            /* handshakeMillis= */ 2_000,
            /* pingMillis= */ 1_000,
            /* pingsUnansweredMax= */ 4,
            /* reconnectMillisMin= */ 50,
            /* reconnectMillisMax= */ 1_000,
            /* probeMillis= */ 200,
            /* foundingMillis= */ 1_200,
            /* snapshotStallMillis= */ 30_000);

    public Times {
      Invariant.check(
          connectMillis > 0 && handshakeMillis > 0 && pingMillis > 0 && probeMillis > 0,
          "times are positive");
      Invariant.check(foundingMillis >= 0, "foundingMillis is not negative", foundingMillis, 0);
      Invariant.check(snapshotStallMillis > 0, "snapshotStallMillis is positive");
      Invariant.check(pingsUnansweredMax > 0, "pingsUnansweredMax is positive");
      Invariant.check(
          reconnectMillisMin > 0 && reconnectMillisMax >= reconnectMillisMin,
          "0 < reconnectMillisMin <= reconnectMillisMax",
          reconnectMillisMin,
          reconnectMillisMax);
    }
  }
}
