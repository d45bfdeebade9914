package io.lockstep.raft.peer;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.FirstStart;
import io.lockstep.raft.identity.Introduction;
import io.lockstep.raft.peer.Hello.Purpose;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Probes all nodes of {@code --cluster} at the first start, until this node can decide whether to
 * form a cluster, join one, or refuse to start. It sends one probe at a time to each peer, because
 * {@link FirstStart} needs the answers of a peer in the order in which the peer gave them. Owned by
 * the event loop.
 */
final class Discovery {
  /** The pause before the next probe of a peer whose answer has changed the decision. */
  private static final long SOON_MILLIS = 10;

  private final PeerContext local;
  private final Dialer dialer;
  private final Promise<FirstStart> decided = Promise.promise();
  private @Nullable FirstStart latest;
  private volatile String waiting = "";

  Discovery(PeerContext local, Dialer dialer) {
    this.local = local;
    this.dialer = dialer;
  }

  /** Probes until {@link FirstStart#decide} returns something other than {@code Wait}. */
  Future<FirstStart> run() {
    decide();
    for (NodeId peer : local.options.cluster().keySet()) {
      if (!peer.equals(local.identity().node())) {
        probe(peer);
      }
    }
    return decided.future();
  }

  /** Stops probing. The future fails if there is no decision yet. */
  void close() {
    decided.tryFail(new PeerTransportException("the node stopped before its first start", null));
  }

  private void probe(NodeId peer) {
    if (!decided.future().isComplete()) {
      dialer.dial(peer, Purpose.PROBE).onSuccess(answer -> onAnswer(peer, answer));
    }
  }

  private void onAnswer(NodeId peer, Dialer.Answer answer) {
    long pauseMillis = local.options.times().probeMillis();
    if (answer instanceof Dialer.Answer.Welcome welcome) {
      welcome.socket().close();
      if (decided.future().isComplete()) {
        return;
      }
      FirstStart before = latest;
      onHello(welcome.hello());
      pauseMillis = Objects.equals(before, latest) ? pauseMillis : SOON_MILLIS;
    }
    local.vertx.setTimer(pauseMillis, id -> probe(peer));
  }

  private void onHello(Hello hello) {
    Introduction peer = hello.introduction();
    Rejection misdirected = HandshakeCheck.checkIntended(local.identity(), hello);
    if (misdirected != null) {
      local.rejected(misdirected, peer.node());
      return;
    }
    local.recordProbeAnswer(peer);
    decide();
  }

  private void decide() {
    FirstStart decision = local.decide();
    if (!decision.equals(latest)) {
      latest = decision;
      switch (decision) {
        case FirstStart.Wait wait -> {
          waiting = text(wait);
          local.log.info("first start: {}", waiting);
        }
        case FirstStart.Form form -> {
          waiting = "checks whether this node already belongs to a cluster";
          decided.tryComplete(form);
        }
        case FirstStart.Adopt adopt -> decided.tryComplete(adopt);
        case FirstStart.Refuse refuse -> decided.tryComplete(refuse);
      }
    }
  }

  /**
   * Describes what the first start is waiting for; empty before it begins. Any thread may call
   * this.
   */
  String waiting() {
    return waiting;
  }

  private String text(FirstStart.Wait wait) {
    return wait.unreachable().isEmpty()
        ? "waits for " + list(wait.incomplete()) + " to reach all other nodes"
        : "waits for "
            + list(wait.unreachable())
            + ": no answer from "
            + list(
                wait.unreachable().stream()
                    .flatMap(peer -> local.addresses(peer).stream())
                    .toList());
  }

  private static String list(List<?> all) {
    String text = String.join(", ", all.stream().map(String::valueOf).toList());
    int last = text.lastIndexOf(", ");
    return last < 0 ? text : text.substring(0, last) + " and " + text.substring(last + 2);
  }
}
