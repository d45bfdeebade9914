package io.lockstep.junit;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Grant;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Makes the clients of one test lose their connection, a lock or an election. It is thread-safe.
 *
 * <p>Its addresses lead to the node through a link that {@link #cutOff} breaks. Clients with the
 * addresses of {@link LockstepNode}, and so other tests, stay connected.
 */
public final class LockstepFaults implements AutoCloseable {
  private final LockstepNode node;
  private final Lockstep rival;
  private final Map<String, Link> links = new ConcurrentHashMap<>();
  private final Queue<Grant> rivalGrants = new ConcurrentLinkedQueue<>();
  private volatile boolean cut;

  LockstepFaults(LockstepNode node) {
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
    if (!force("locks", name)) {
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
   * Gives a lock to a client with the name {@code rival}, until you close the grant or {@link
   * #reset}. The present holders lose the lock, and so does each waiter that gets it first.
   */
  public Grant rivalHolds(String name) {
    while (true) {
      Optional<Grant> grant = rival.lock(name).tryAcquire();
      if (grant.isPresent()) {
        rivalGrants.add(grant.get());
        return grant.get();
      }
      force("locks", name);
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
