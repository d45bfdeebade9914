package io.lockstep.client.internal;

import io.lockstep.client.Grant;
import io.lockstep.client.Outcome;
import io.lockstep.client.ShardGroup;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Describes groups of shards, and lets the workers of a client leave before the client closes. */
final class ShardClient {
  /** So many characters and the suffix always fit into the 256 bytes of a worker's name. */
  private static final int OWNER_CHARS_MAX = 80;

  final Api api;
  final GrantClient grants;
  final WatchClient watches;
  private final Set<ShardLoop> loops = ConcurrentHashMap.newKeySet();
  private volatile boolean closing;

  ShardClient(GrantClient grants, WatchClient watches) {
    this.api = grants.api;
    this.grants = grants;
    this.watches = watches;
  }

  ShardGroup group(String name, @Nullable Integer count) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("The name of the group is empty. Give 1 to 255 bytes.");
    }
    GrantRequest request = GrantRequest.of(Grant.Kind.SHARD, List.of(name));
    return new ShardGroupRequest(
        this,
        request,
        count,
        GiveBacks.Policy.DEFAULT,
        task -> TaskThreads.likeCaller("shard", task),
        reason -> {},
        new ShardGroup.Listener() {});
  }

  String newWorkerName() {
    String owner = grants.owner();
    if (owner.length() > OWNER_CHARS_MAX) {
      boolean splitsPair = Character.isLowSurrogate(owner.charAt(OWNER_CHARS_MAX));
      owner = owner.substring(0, OWNER_CHARS_MAX - (splitsPair ? 1 : 0));
    }
    return owner + "-" + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
  }

  void requireOpen() {
    if (closing) {
      throw Api.closedError(Outcome.NOT_APPLIED);
    }
  }

  /** Runs the loop so that {@link #close} ends it. */
  void run(ShardLoop loop) throws InterruptedException {
    loops.add(loop);
    try {
      if (closing) {
        loop.close();
      }
      loop.run();
    } finally {
      loops.remove(loop);
    }
  }

  /**
   * Waits only for a limited time, because a task may never end. Its worker then keeps its lease in
   * the background.
   */
  void close(CloseWait wait) {
    closing = true;
    loops.forEach(ShardLoop::close);
    // A task that closes the client would wait for itself.
    List<ShardLoop> others = loops.stream().filter(loop -> !loop.ownsCurrentThread()).toList();
    others.forEach(loop -> wait.until(() -> loop.ended.getCount() == 0));
  }
}
