package io.lockstep.http.locks;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.ReadTask;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.ShardName;
import io.lockstep.kv.lock.GrantView;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.service.Coordinator;
import io.lockstep.service.LocalState;
import io.lockstep.service.RequestRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Signs grants for clients that request it. The public key that verifies the signature is published
 * in the Raft log.
 *
 * <p>The signer performs a linearizable read after the client's request has completed, and signs
 * what it reads. This has two effects. A replayed result is signed with the lease's current
 * remaining time. And a follower signs only grants that it has applied itself.
 */
public final class GrantSigner {
  private final Coordinator coordinator;
  private final ClusterDirectory directory;
  private final KeyRing keys;

  public GrantSigner(Coordinator coordinator, ClusterDirectory directory, KeyRing keys) {
    this.coordinator = coordinator;
    this.directory = directory;
    this.keys = keys;
  }

  /**
   * The signed grants of a response, or the reason why it has none.
   *
   * @param tokens one for each requested name, in the order of the names; empty if there are none
   * @param missing the reason why {@code tokens} is empty; the empty string if there are tokens
   */
  record SignedGrants(List<String> tokens, String missing) {
    /** The node could not confirm before the deadline that the grants are still valid. */
    static final SignedGrants NOT_CONFIRMED = new SignedGrants(List.of(), "not-confirmed");

    /** The lease does not hold all of the names. */
    static final SignedGrants NOT_HELD = new SignedGrants(List.of(), "not-held");

    /** This node no longer has a published signing key. */
    static final SignedGrants NO_KEY = new SignedGrants(List.of(), "no-key");

    /**
     * Writes the fields of {@code signed}. Writes nothing if {@code signed} is null, which means
     * that the client did not request signed grants.
     */
    static JsonWriter write(JsonWriter json, @Nullable SignedGrants signed, List<LockName> names) {
      if (signed == null) {
        return json;
      }
      if (names.size() == 1) {
        return signed.writeOne(json);
      }
      return signed.tokens().isEmpty()
          ? json.fieldNull("grants").field("grant_missing", signed.missing())
          : writeEach(json, signed.tokens(), names);
    }

    private JsonWriter writeOne(JsonWriter json) {
      return tokens.isEmpty()
          ? json.fieldNull("grant").field("grant_missing", missing)
          : json.field("grant", tokens.getFirst());
    }

    private static JsonWriter writeEach(
        JsonWriter json, List<String> tokens, List<LockName> names) {
      json.name("grants").beginArray();
      for (int i = 0; i < names.size(); i++) {
        json.begin().key("name", names.get(i).text()).field("grant", tokens.get(i)).end();
      }
      return json.endArray();
    }
  }

  /**
   * Throws if this node has no published signing key. Call this before submitting the command, so
   * that a refused request has no effect.
   */
  void requireKey() {
    if (keys.inUse(coordinator.view().members().keys(), coordinator.self()) == null) {
      throw new ProblemException(
          Problem.of(
                  ProblemCode.KEY_NOT_PUBLISHED,
                  "this node's signing key is not published yet: retry, or use another node")
              .retryAfter(Problems.jittered()));
    }
  }

  /**
   * Signs the grants that {@code lease} holds on {@code names}. Signs nothing unless the lease
   * holds all of them. Calls {@code then} on the request's event loop no later than {@code
   * deadlineNanos}, unless the request has already ended.
   */
  void sign(
      Exchange exchange,
      List<LockName> names,
      LeaseId lease,
      long deadlineNanos,
      Consumer<SignedGrants> then) {
    coordinator.read(deadlineNanos, new ConfirmedRead(exchange, names, lease, then));
  }

  /**
   * Writes the signed grant of a shard into an open object, or the reason why there is none. Call
   * this after a linearizable read.
   */
  public JsonWriter writeShard(JsonWriter json, ShardName shard, LeaseId lease) {
    return signNow(List.of(shard), (view, name) -> HeldGrant.of(view, name, lease)).writeOne(json);
  }

  /** The claims of a grant, and the remaining time of its lease. */
  private record HeldGrant(Consumer<JsonWriter> claims, long expiresInMillis) {
    static @Nullable HeldGrant of(KvView view, LockName name, LeaseId lease) {
      GrantView grant = view.grant(name, lease);
      return grant == null
          ? null
          : new HeldGrant(json -> GrantToken.write(json, grant), grant.expiresInMillis());
    }

    static @Nullable HeldGrant of(KvView view, ShardName name, LeaseId lease) {
      ShardGrant grant = view.shards().grant(name);
      return grant == null || !grant.lease().equals(lease)
          ? null
          : new HeldGrant(
              json -> GrantToken.write(json, name, grant), view.listings().expiresInMillis(lease));
    }
  }

  private <N> SignedGrants signNow(
      List<N> names, BiFunction<KvView, N, @Nullable HeldGrant> grants) {
    String cluster = directory.clusterId();
    // Read the clock before the state, so that the signed expiry is never later than the real one.
    long wallMillis = coordinator.wallMillis();
    LocalState state = coordinator.local();
    SigningKey key = keys.inUse(state.view().members().keys(), coordinator.self());
    if (cluster == null || key == null) {
      return SignedGrants.NO_KEY;
    }
    List<String> tokens = new ArrayList<>();
    for (N name : names) {
      HeldGrant grant = grants.apply(state.view(), name);
      if (grant == null) {
        return SignedGrants.NOT_HELD;
      }
      // A lease of etcd's API can last longer than a replaced signing key stays published.
      long safeForMillis = Math.min(grant.expiresInMillis(), Limits.LEASE_TTL_MILLIS_HIGHEST);
      if (safeForMillis == 0) {
        return SignedGrants.NOT_CONFIRMED;
      }
      tokens.add(
          GrantToken.sign(
              key, cluster, coordinator.self(), grant.claims(), wallMillis, safeForMillis));
    }
    return new SignedGrants(tokens, "");
  }

  /** Signs the grants on the request's event loop once the linearizable read has completed. */
  private final class ConfirmedRead extends ReadTask {
    private final List<LockName> names;
    private final LeaseId lease;
    private final Consumer<SignedGrants> then;

    ConfirmedRead(
        Exchange exchange, List<LockName> names, LeaseId lease, Consumer<SignedGrants> then) {
      super(exchange);
      this.names = names;
      this.lease = lease;
      this.then = then;
    }

    @Override
    protected void answered(@Nullable RequestRefusal refusal) {
      boolean usable = refusal == null && coordinator.mayServe();
      then.accept(
          usable
              ? signNow(names, (view, name) -> HeldGrant.of(view, name, lease))
              : SignedGrants.NOT_CONFIRMED);
    }
  }
}
