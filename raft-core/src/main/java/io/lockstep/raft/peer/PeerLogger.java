package io.lockstep.raft.peer;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.ClusterId;
import java.net.InetAddress;
import java.util.EnumMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.MessageFormatter;

/**
 * Writes the log lines of peer connections. Each reason for a rejection is logged at most every ten
 * seconds, with the number of omitted lines, so that a broken peer cannot fill the disk. {@code
 * NOT_READY} is normal during a start, and not logged. Owned by the event loop.
 */
final class PeerLogger {
  private static final Logger LOGGER = LoggerFactory.getLogger(PeerTransport.class);
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long UNRESOLVED_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final LongSupplier nanoTime;
  private final Consumer<String> warnings;
  private final EnumMap<RejectionReason, Last> refused = new EnumMap<>(RejectionReason.class);
  private final EnumMap<RejectionReason, Last> refusedByPeer = new EnumMap<>(RejectionReason.class);
  private final SortedMap<String, Long> unresolved = new TreeMap<>();

  /** The last line that was logged for one reason, and how many lines were omitted since then. */
  private static final class Last {
    private final long atNanos;
    private long omitted;

    Last(long atNanos) {
      this.atNanos = atNanos;
    }
  }

  PeerLogger() {
    this(System::nanoTime, LOGGER::warn);
  }

  PeerLogger(LongSupplier nanoTime, Consumer<String> warnings) {
    this.nanoTime = nanoTime;
    this.warnings = warnings;
  }

  void refused(Rejection rejection, Object remote) {
    log(refused, rejection, "rejected connection with " + remote);
  }

  void refusedByPeer(Rejection rejection, Object remote) {
    log(refusedByPeer, rejection, "connection rejected by " + remote);
  }

  void info(String text, Object... values) {
    LOGGER.info("{}", format(text, values));
  }

  /**
   * Replaces each {@code {}} with a value. A logger would take a final {@link Throwable} for a
   * stack trace, and leave its placeholder unfilled.
   */
  static String format(String text, Object... values) {
    return MessageFormatter.basicArrayFormat(text, values);
  }

  void replaced(NodeId peer, ClusterId successor) {
    warnings.accept(
        "cluster "
            + successor
            + " has replaced the cluster of this node, and answers at the address of "
            + peer
            + ". So this node neither votes nor serves. Stop it and disable its service. If the"
            + " restore or recovery was a mistake, stop the nodes of the new cluster instead");
  }

  void unreachable(NodeId peer, List<PeerAddress> addresses, String why) {
    String where = addresses.isEmpty() ? "" : " at ";
    where += addresses.stream().map(PeerAddress::toString).collect(Collectors.joining(" or "));
    warnings.accept("cannot reach " + peer + where + " (retrying): " + why);
  }

  /** Logs that a host name cannot be resolved, at most once a minute for each name. */
  void unresolved(String host, String why, @Nullable List<InetAddress> last) {
    long now = nanoTime.getAsLong();
    Long before = unresolved.get(host);
    if (before == null || now - before >= UNRESOLVED_PAUSE_NANOS) {
      unresolved.put(host, now);
      String use =
          last == null
              ? ". Check its DNS entry. Retrying"
              : ". Using its last addresses: "
                  + last.stream()
                      .map(InetAddress::getHostAddress)
                      .collect(Collectors.joining(", "));
      warnings.accept(why + use);
    }
  }

  /**
   * Logs that the host name in {@code --peer} resolves to a loopback address on this host. Some
   * systems map their own host name to 127.0.1.1 in /etc/hosts.
   */
  void unreachableName(PeerAddress listen, InetAddress host) {
    warnings.accept(
        "other machines cannot reach this node: here, --peer "
            + listen
            + " means the loopback address "
            + host.getHostAddress()
            + ". Use --peer 0.0.0.0:"
            + listen.port()
            + " and --peer-address "
            + listen);
  }

  private void log(EnumMap<RejectionReason, Last> lines, Rejection rejection, String what) {
    if (rejection.reason() == RejectionReason.NOT_READY) {
      return;
    }
    long now = nanoTime.getAsLong();
    Last last = lines.get(rejection.reason());
    if (last != null && now - last.atNanos < PAUSE_NANOS) {
      last.omitted++;
      return;
    }
    lines.put(rejection.reason(), new Last(now));
    String more =
        last == null || last.omitted == 0 ? "" : " (" + last.omitted + " similar lines omitted)";
    warnings.accept(what + " (" + rejection.reason().label() + "): " + rejection.text() + more);
  }
}
