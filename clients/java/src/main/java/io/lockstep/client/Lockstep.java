package io.lockstep.client;

import io.lockstep.client.internal.Client;
import io.lockstep.client.internal.Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A client of a Lockstep cluster. It is thread-safe: create one and share it.
 *
 * <p>The client connects at its first call. It stays with one endpoint, and moves to the next one
 * if that fails. It retries calls until its timeout, and the cluster applies each write at most
 * once. A failed call throws {@link LockstepException}.
 */
public interface Lockstep extends AutoCloseable {
  /**
   * Creates a client from the environment variables {@code LOCKSTEP_ENDPOINTS} (URLs, separated by
   * commas; by default the three nodes of {@code lockstep up}), {@code LOCKSTEP_AUTH_TOKEN} and
   * {@code LOCKSTEP_CERTS}.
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

  /** Releases the grants and leases that the client still has, and closes its connections. */
  @Override
  void close();

  /** The settings of a client. Its methods throw IllegalArgumentException for invalid values. */
  final class Builder {
    private final Settings.Builder settings = Settings.builder();

    private Builder() {}

    /** Sets the URLs of the nodes, such as {@code https://n1.example:8400}. */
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
     * {@code ca.crt} in it. Without a folder, the client trusts the authorities of the JVM.
     */
    public Builder certificates(Path folder) {
      settings.certificates(folder);
      return this;
    }

    /** Sets the token that authenticates the client. */
    public Builder token(String token) {
      settings.token(token);
      return this;
    }

    /**
     * Sets the time for one call with all its retries, 10 s by default. The time that a call waits
     * for a grant is added. The client retries a write for at most 60 s.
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

    /** Creates the client. */
    public Lockstep build() {
      return new Client(settings.build(System.getenv()));
    }
  }
}
