package io.lockstep.ops.config;

import io.lockstep.zookeeper.access.PortRules;
import io.lockstep.zookeeper.session.SessionTimeouts;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The ports for ZooKeeper's clients. At least one address is set.
 *
 * @param address has TLS if the members have it
 * @param plain never has TLS
 * @param sasl null if the node does not serve SASL
 */
public record ZooKeeperPort(
    @Nullable Address address,
    @Nullable Address plain,
    SessionTimeouts timeouts,
    int requestBytesMax,
    PortRules.ClientAuth clientAuth,
    boolean localReads,
    @Nullable Sasl sasl) {
  /** The options that begin with {@code --zookeeper-sasl}, and the JAAS file. */
  public record Sasl(
      Path jaas,
      boolean isRequired,
      boolean removesHost,
      boolean removesRealm,
      Map<String, String> users) {}

  /** One port with the default rules. */
  public ZooKeeperPort(Address address, SessionTimeouts timeouts) {
    this(
        address,
        /* plain= */ null,
        timeouts,
        PortRules.DEFAULT.requestBytesMax(),
        PortRules.ClientAuth.NEED,
        /* localReads= */ false,
        /* sasl= */ null);
  }
}
