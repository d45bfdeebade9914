package io.lockstep.client;

import io.lockstep.client.internal.Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A client of a Lockstep cluster. It is thread-safe: create one and share it.
 *
 * <p>The client connects at its first call. It stays with one endpoint, and moves to the next one
 * if that fails. A client that writes often sends its writes to the cluster's leader. It retries
 * calls until its timeout, and the cluster applies each write at most once. A failed call throws
 * {@link LockstepException}.
 */
public interface Lockstep extends AutoCloseable {
  /**
   * Creates a client from the environment variables {@code LOCKSTEP_ENDPOINTS} (URLs, separated by
   * commas; by default the three nodes of {@code lockstep up}), {@code LOCKSTEP_AUTH_TOKEN} or
   * {@code LOCKSTEP_AUTH_TOKEN_FILE}, and {@code LOCKSTEP_CERTS}.
   *
   * @param endpoints URLs of nodes, which replace {@code LOCKSTEP_ENDPOINTS}
   * @throws IllegalArgumentException if a setting is not valid
   */
  static Lockstep connect(String... endpoints) {
    return endpoints.length == 0 ? builder().build() : builder().endpoints(endpoints).build();
  }

  /** Returns a builder. It takes the settings that you omit from the environment. */
  static Builder builder() {
    return new Builder();
  }

  /** Describes a lock, or up to 32 locks that the cluster grants together or not at all. */
  @CheckReturnValue
  LockBuilder lock(String name, String... moreNames);

  /** Describes a semaphore. All its users must give the same total number of permits. */
  @CheckReturnValue
  SemaphoreBuilder semaphore(String name, int limit);

  /** Describes an election. */
  @CheckReturnValue
  Election election(String name);

  /**
   * Describes work that is due once in each period of this length, at least 1 s. Periods count from
   * 1970-01-01 at 00:00 UTC, so those of 24 h begin at midnight UTC. Each claim is for the present
   * period, and the cluster corrects a wrong clock of this machine. The work is busy while the run
   * of an earlier period goes on.
   */
  @CheckReturnValue
  Once once(String name, Duration every);

  /**
   * Describes work that is due at the times of a schedule. At each claim, the cluster selects the
   * latest due time as the period. The work is busy while the run of an earlier one goes on.
   */
  @CheckReturnValue
  Once once(String name, Schedule schedule);

  /** Describes the work of a period that you name, such as {@code 2026-11-21}. */
  @CheckReturnValue
  Once once(String name, String period);

  /** Describes a group of 1 to 10,000 shards. All its workers must give the same count. */
  @CheckReturnValue
  ShardGroup shards(String group, int count);

  /** Describes an existing group of shards, whatever its count. */
  @CheckReturnValue
  ShardGroup shards(String group);

  /** Returns the operations on leases. */
  Leases leases();

  /** Returns the keys, counters and transactions. */
  KeyValues kv();

  /** Describes a watch of a key, or with {@link Watch.Builder#prefix} of a prefix. */
  Watch.Builder watch(Bytes key);

  /** Describes a watch of a key, or with {@link Watch.Builder#prefix} of a prefix. */
  default Watch.Builder watch(String key) {
    return watch(Bytes.of(key));
  }

  /** Loads the keys with a prefix into a local copy that updates itself until you close it. */
  PrefixCache cache(Bytes prefix) throws InterruptedException;

  /** Loads the keys with a prefix into a local copy that updates itself until you close it. */
  default PrefixCache cache(String prefix) throws InterruptedException {
    return cache(Bytes.of(prefix));
  }

  /**
   * Writes a key that exists until you close the registration, or for at most the ttl (1 s to 24 h)
   * after this client has ended. It needs the permission {@code lease write}.
   */
  Registration register(String key, String value, Duration ttl);

  /**
   * Calls the listener with the state of the connection, and then with each change. While a
   * listener exists, the client checks the connection once a second. All listeners run on the
   * thread that checks, so they should return quickly.
   */
  Subscription onConnectionChange(Consumer<ConnectionState> listener);

  /** Returns the latch of this name. */
  Latch latch(String name);

  /** Returns the sequences and the pools of worker ids. */
  Ids ids();

  /**
   * Reads the state of the cluster from one node. If that node knows no leader, the next call goes
   * to the next endpoint.
   */
  ClusterStatus status();

  /** Returns this client's counts of calls and grants, for metrics. It sends no request. */
  ClientStatistics statistics();

  /** Returns the operations for administrators, and the lists of locks, elections and leases. */
  Admin admin();

  /** Returns the calls for any route of the HTTP API. */
  HttpApi http();

  /** Returns the quotas of prefixes and users, and their usage. */
  Quotas quotas();

  /**
   * Prefers a zone for the cluster's leader. The empty name removes the preference. The call does
   * not wait for the leadership to move. It needs the permission {@code cluster admin}.
   */
  void setLeaderZone(String zone);

  /**
   * Closes the connections and ends all waits. Close your grants and leases first: the client does
   * not release open ones, because their work may still run. It reports them as lost, and they
   * expire after their ttl. If a release or a failed acquire is not finished yet, this method waits
   * up to 2 s for it.
   *
   * <p>It deletes the keys of open registrations within those 2 s.
   *
   * <p>Before that, each {@link ShardGroup#run} stops its tasks and leaves its group. This method
   * waits for them for up to the client's timeout. A worker whose tasks take longer keeps its
   * shards, and renews its lease, until they have ended.
   *
   * <p>The same holds for a task of {@link LockBuilder#run}, its variants, and {@link
   * Election#run}, and for a term of {@link Election#start}. Its grant is in doubt from now on,
   * which stops the work. The client renews the grant until the work has ended, and then releases
   * it.
   */
  @Override
  void close();

  /** The settings of a client. Its methods throw IllegalArgumentException for invalid values. */
  final class Builder {
    private final Settings.Builder settings = Settings.builder();
    private boolean logging = true;
    private System.@Nullable Logger logger;
    private @Nullable Map<String, String> environment;

    private Builder() {}

    /**
     * Sets the URLs of the nodes, such as {@code https://n1.example:8400}. One without a scheme
     * means HTTPS if the client has certificates, or if it has a token and the host is not {@code
     * localhost} or a loopback address. Otherwise it means HTTP.
     */
    public Builder endpoints(String... urls) {
      return endpoints(List.of(urls));
    }

    /** Sets the URLs of the nodes. */
    public Builder endpoints(List<String> urls) {
      settings.endpoints(urls);
      return this;
    }

    /**
     * Sets the folder that {@code lockstep certs user} wrote. A client with a token needs only
     * {@code ca.crt} in it. Without a folder, the client trusts the authorities of the JVM. The
     * client follows changes of the files.
     */
    public Builder certificates(Path folder) {
      settings.certificates(folder);
      return this;
    }

    /** Takes the keys and trusted authorities from this context, in place of a folder. */
    public Builder sslContext(SSLContext context) {
      settings.sslContext(Objects.requireNonNull(context, "context"));
      return this;
    }

    /** Sets the token that authenticates the client. */
    public Builder token(String token) {
      settings.token(token);
      return this;
    }

    /**
     * Takes the token from a file, in place of a fixed one. The client follows changes of the file,
     * and keeps the last token while the file is missing or empty.
     */
    public Builder tokenFile(Path file) {
      settings.tokenFile(file);
      return this;
    }

    /**
     * Takes the token from a function, in place of a fixed one. The client calls it on a thread of
     * its own: once a second while the client is in use, and after the cluster has refused a token.
     * So the function should cache a token that is costly to get. While it blocks or throws, the
     * client uses the last token.
     */
    public Builder tokenSupplier(Supplier<String> supplier) {
      settings.tokenSupplier(supplier);
      return this;
    }

    /**
     * Sets the time for one call with all its retries, 10 s by default. The time that a call waits
     * for a grant is added. Once the cluster may have applied a write, the client retries it for at
     * most 60 s.
     */
    public Builder timeout(Duration timeout) {
      settings.timeout(timeout);
      return this;
    }

    /** Sets the name that others see as the holder of a grant, by default {@code PID@HOST}. */
    public Builder owner(String owner) {
      settings.owner(owner);
      return this;
    }

    /**
     * Takes omitted settings from these variables, not from those of the process. The map may be
     * empty.
     */
    public Builder environment(Map<String, String> variables) {
      environment = Map.copyOf(variables);
      return this;
    }

    /**
     * Runs the listener, on the caller's thread, when an acquire begins to wait for other holders.
     * It must return quickly and not throw. Each acquire then first asks without waiting, which
     * makes a busy lock slower.
     */
    public Builder onQueued(Runnable listener) {
      settings.onQueued(Objects.requireNonNull(listener, "listener"));
      return this;
    }

    /**
     * Sends the client's messages to this logger, in place of {@code io.lockstep.client}. Use it in
     * a plug-in, which cannot configure the logging of its JVM.
     */
    public Builder logger(System.Logger logger) {
      this.logger = Objects.requireNonNull(logger, "logger");
      return this;
    }

    /** Keeps the client from writing to any logger. */
    public Builder withoutLogging() {
      logging = false;
      return this;
    }

    /** Checks the settings and reads the token file, but creates no client. */
    public ClientSettings settings() {
      if (!logging) {
        return complete(settings.withoutLogging());
      }
      return complete(logger == null ? settings.logging() : settings.logging(logger));
    }

    private Settings complete(Settings.Builder builder) {
      return environment == null ? builder.buildForProcess() : builder.build(environment);
    }

    /** Creates the client. */
    public Lockstep build() {
      return settings().connect();
    }
  }
}
