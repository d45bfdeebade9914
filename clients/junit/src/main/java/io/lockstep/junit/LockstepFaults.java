package io.lockstep.junit;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Grant;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Makes the clients of one test lose their connection, a lock or an election. It is thread-safe.
 *
 * <p>Its addresses lead to the node through a link that {@link #cutOff} breaks. Clients with the
 * addresses of {@link LockstepNode}, and so other tests, stay connected.
 */
public final class LockstepFaults implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final int PAUSES_MAX = 20;

  private final LockstepNode node;
  private final Lockstep rival;
  private final Supplier<String> lockPrefix;
  private final Map<String, Link> links = new ConcurrentHashMap<>();
  private final Queue<Grant> rivalGrants = new ConcurrentLinkedQueue<>();
  private volatile boolean cut;

  LockstepFaults(LockstepNode node, Supplier<String> lockPrefix) {
    this.lockPrefix = lockPrefix;
    this.node = node;
    this.rival = builder(node.endpoint()).owner("rival").build();
  }

  /** Returns the URL for clients that this object can cut off. */
  public String endpoint() {
    return "http://" + linkTo(node.endpoint());
  }

  /** Returns the URL for etcd's clients that this object can cut off. */
  public String etcdEndpoint() {
    return "http://" + linkTo(node.etcdEndpoint());
  }

  /** Returns the address for ZooKeeper's clients that this object can cut off. */
  public String zooKeeperConnectString() {
    return linkTo("//" + node.zooKeeperConnectString());
  }

  /** Returns a new client of {@link #endpoint}, which the caller closes. */
  public Lockstep connect() {
    return builder(endpoint()).build();
  }

  /**
   * Closes the connections of the clients, and each new one until {@link #reconnect}. Their grants
   * come into doubt when a quarter of the ttl is left, and then expire.
   *
   * @throws IllegalStateException if no client has got an address of this object
   */
  public void cutOff() {
    if (links.isEmpty()) {
      throw new IllegalStateException(
          "no client can be cut off: create it with connect() or endpoint() of LockstepFaults, or"
              + " take it as a parameter beside LockstepFaults");
    }
    cut = true;
    links.values().forEach(Link::dropConnections);
  }

  /** Lets the clients connect again. */
  public void reconnect() {
    cut = false;
  }

  /**
   * Takes a lock from its holders. They learn that at their next renewal or guarded write.
   *
   * @throws IllegalStateException if the lock is free
   */
  public void revokeLock(String name) {
    if (!forceLock(name)) {
      throw new IllegalStateException(
          "nobody holds the lock '" + name + "': check the name, and wait for the grant first");
    }
  }

  /**
   * Removes the leader of an election, as {@link #revokeLock} removes a holder.
   *
   * @throws IllegalStateException if the election has no leader
   */
  public void revokeLeadership(String name) {
    if (!force("elections", name)) {
      throw new IllegalStateException(
          "nobody leads the election '" + name + "': check the name, and wait for a leader first");
    }
  }

  /**
   * Ends the claims of a name of {@code once}, so that their periods are open again.
   *
   * @throws IllegalStateException if it has no claim
   */
  public void revokeClaim(String name) {
    node.control.send("revoke-claim", name);
  }

  /**
   * Ends the lease of a shard's worker. The worker loses all its shards, and joins again.
   *
   * @throws IllegalStateException if the shard has no owner
   */
  public void revokeShard(String group, int number) {
    node.control.send("revoke-shard", group, String.valueOf(number));
  }

  /**
   * Gives a lock to a client with the name {@code rival}, until you close the grant or {@link
   * #reset}. The present holders lose the lock, and so does each waiter that gets it first.
   *
   * @throws IllegalStateException if the lock stays reserved for a waiter for about 5 s, or the
   *     thread is interrupted
   */
  public Grant rivalHolds(String name) {
    Duration wait = Duration.ZERO;
    for (int pauses = 0; pauses < PAUSES_MAX; pauses += wait.isZero() ? 0 : 1) {
      Optional<Grant> grant = tryAsRival(name, wait);
      if (grant.isPresent()) {
        rivalGrants.add(grant.get());
        return grant.get();
      }
      wait = forceLock(name) ? Duration.ZERO : PAUSE;
    }
    throw new IllegalStateException(
        "the lock '"
            + name
            + "' is reserved for a waiter that also needs other locks: release those first");
  }

  private Optional<Grant> tryAsRival(String name, Duration wait) {
    try {
      LockBuilder lock = rival.lock(name, withPrefix(name));
      return wait.isZero() ? lock.tryAcquire() : lock.tryAcquire(wait);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while the rival waited for '" + name + "'", e);
    }
  }

  /**
   * Reconnects the clients, and releases the rival's locks. The extension calls it after a test.
   */
  public void reset() {
    reconnect();
    for (Grant grant = rivalGrants.poll(); grant != null; grant = rivalGrants.poll()) {
      try {
        grant.close();
      } catch (GrantLostException ignored) {
        // The test has taken the lock from the rival.
      }
    }
  }

  /** Releases the rival's locks, and closes the links. */
  @Override
  public void close() {
    try (rival) {
      reset();
    } finally {
      links.values().forEach(Link::close);
    }
  }

  private boolean forceLock(String name) {
    return Stream.of(name, withPrefix(name))
        .distinct()
        .map(each -> force("locks", each))
        .toList()
        .contains(true);
  }

  /**
   * ShedLock and the lock registry add {@code lockstep.lock-prefix}, but the plain client does not.
   */
  private String withPrefix(String name) {
    return name.startsWith(lockPrefix.get()) ? name : lockPrefix.get() + name;
  }

  /** Returns false if the object has no holder. */
  private boolean force(String kinds, String name) {
    ApiRequest request = ApiRequest.delete("/v1/" + kinds + "/" + ApiRequest.escape(name));
    try {
      rival.http().call(request.query("force", true).query("reason", "a test"));
      return true;
    } catch (LockstepException e) {
      if (e.code().equals("not-holder")) {
        return false;
      }
      throw e;
    }
  }

  private String linkTo(String url) {
    return links.computeIfAbsent(url, key -> new Link(URI.create(url), () -> cut)).address();
  }

  private static Lockstep.Builder builder(String endpoint) {
    return Lockstep.builder().environment(Map.of()).withoutLogging().endpoints(endpoint);
  }
}
