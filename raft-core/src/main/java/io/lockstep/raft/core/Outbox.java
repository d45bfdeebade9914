package io.lockstep.raft.core;

import io.lockstep.raft.Effect;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The effects of the current step. Messages are held back until this node's term and vote are
 * durable (thesis figure 3.1: updated on stable storage before responding).
 */
class Outbox {
  private static final int HELD_MAX = 1_024;

  private final ArrayDeque<Effect.Send> held = new ArrayDeque<>();
  private List<Effect> effects = new ArrayList<>();
  private HardState latestHardState;
  private HardState durable;

  Outbox(HardState durable) {
    this.latestHardState = durable;
    this.durable = durable;
  }

  /** The latest term and vote, which may not be durable yet. */
  HardState latestHardState() {
    return latestHardState;
  }

  /** Whether the latest term and vote are durable. */
  boolean durable() {
    return durable.equals(latestHardState);
  }

  /**
   * Changes the term or the vote. Drops the messages that were held back for an older term. If the
   * hard state changes twice in one step, the second save effect replaces the first one in the
   * list.
   */
  void promise(HardState hardState) {
    if (hardState.term() > latestHardState.term()) {
      held.clear();
    }
    latestHardState = hardState;
    Effect save = new Effect.SaveHardState(hardState);
    for (int i = 0; i < effects.size(); i++) {
      if (effects.get(i) instanceof Effect.SaveHardState) {
        effects.set(i, save);
        return;
      }
    }
    effects.add(save);
  }

  void flushed(HardState hardState) {
    durable = hardState;
    while (maySend() && !held.isEmpty()) {
      effects.add(held.remove());
    }
  }

  /** Sends the message once term and vote are durable. Drops it if too many are held back. */
  void send(NodeId to, Message message) {
    Effect.Send send = new Effect.Send(to, message);
    if (maySend()) {
      effects.add(send);
    } else if (held.size() < HELD_MAX) {
      held.add(send);
    }
  }

  /** Whether messages may be sent now. Otherwise they are held back. */
  boolean maySend() {
    return durable();
  }

  void add(Effect effect) {
    effects.add(effect);
  }

  /** Returns and clears the effects. */
  List<Effect> take() {
    List<Effect> taken = effects;
    effects = new ArrayList<>();
    return taken;
  }
}
