package io.lockstep.frontend.port;

import io.lockstep.frontend.dispatch.ProtocolPaths;
import io.lockstep.frontend.server.ErrorFormat;
import io.lockstep.frontend.server.Exchange;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The paths of all protocols on a port. The methods that run for each request allocate nothing. */
final class CombinedPaths implements ProtocolPaths {
  private final ProtocolPaths[] protocols;

  CombinedPaths(List<ProtocolPaths> protocols) {
    this.protocols = protocols.toArray(ProtocolPaths[]::new);
  }

  @Override
  public Set<String> monitoringPaths() {
    return union(ProtocolPaths::monitoringPaths);
  }

  @Override
  public Set<String> pathsWithoutCertificate() {
    return union(ProtocolPaths::pathsWithoutCertificate);
  }

  private Set<String> union(Function<ProtocolPaths, Set<String>> paths) {
    return Arrays.stream(protocols)
        .flatMap(protocol -> paths.apply(protocol).stream())
        .collect(Collectors.toUnmodifiableSet());
  }

  @Override
  public boolean showsNoData(String path) {
    for (ProtocolPaths protocol : protocols) {
      if (protocol.showsNoData(path)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean needsNoKeys(Exchange exchange) {
    for (ProtocolPaths protocol : protocols) {
      if (protocol.needsNoKeys(exchange)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public @Nullable ErrorFormat errorsAt(String path) {
    for (ProtocolPaths protocol : protocols) {
      ErrorFormat format = protocol.errorsAt(path);
      if (format != null) {
        return format;
      }
    }
    return null;
  }

  @Override
  public void prepare(Exchange exchange) {
    for (ProtocolPaths protocol : protocols) {
      protocol.prepare(exchange);
    }
  }
}
