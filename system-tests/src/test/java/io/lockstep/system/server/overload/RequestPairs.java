package io.lockstep.system.server.overload;

import io.lockstep.system.harness.TestJvmOptions;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.server.overload.SocketClient.Response;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Sends each operation, with each of its {@linkplain OptionVariants options}, to a node on which
 * every kind of state is at its limit: the {@link FullState}, the {@link OpenWatches}, and for the
 * operations on keys, each {@link KeyShape} in turn. A user who may do everything sends each
 * request, and so does one whose many permissions cover none of the state.
 *
 * <p>One node is enough, because all members spend the same time on an entry or a read.
 */
final class RequestPairs {
  private final CheckedCluster cluster;
  private final TestNodeProcess node;
  private final FullState state;

  /** Starts a cluster that has a copy of {@code original}, with room for the watches and shapes. */
  RequestPairs(CheckedCluster cluster, FullState original) throws IOException {
    this.cluster = cluster;
    node =
        cluster.founder.environment(
            "LOCKSTEP_JAVA_OPTS", TestJvmOptions.WITHOUT_ASSERTIONS + " -Xmx2g");
    cluster.local.startAll();
    state = new FullState(original, node);
    state.one(Variant.of("POST", "/v1/cluster/limits", "{\"quota_bytes\":\"1GiB\"}"));
  }

  void sendAll(List<BaseRequest> bases, List<KeyShape> shapes) throws Exception {
    try (OpenWatches watches = new OpenWatches(node, state.token, cluster.grpc)) {
      cluster.begin("opening the watches");
      watches.open();
      for (BaseRequest base : bases) {
        if (!base.once() && !base.isForEachShape()) {
          sendWithOptions(base.with(state.values));
        }
      }
      sendToShapes(bases.stream().filter(BaseRequest::isForEachShape).toList(), shapes);
      watches.openFor(state.tokensWithDifferentRoles());
      watches.assertOpen();
      for (BaseRequest base : bases.stream().filter(BaseRequest::once).toList()) {
        state.updateRevision();
        sendWithOptions(base.with(state.values));
      }
      cluster.begin("closing the watches");
    }
    state.updateRevision();
    cluster.assertNoFaults();
  }

  private void sendWithOptions(BaseRequest base) throws IOException {
    cluster.expectStatus(base, send(base, base.plain()));
    for (Variant variant : OptionVariants.of(base, state.values.get("oldestRevision"))) {
      send(base, variant);
    }
  }

  /** A node may refuse a request for some shapes as too large, but not for all. */
  private void sendToShapes(List<BaseRequest> bases, List<KeyShape> shapes) throws Exception {
    Set<BaseRequest> neverServed = new LinkedHashSet<>(bases);
    for (KeyShape shape : shapes) {
      try (ShapedKeys keys = new ShapedKeys(shape, state, cluster)) {
        keys.create();
        for (BaseRequest base : bases) {
          if (sendWithOptions(base, keys).status() == base.status()) {
            neverServed.remove(base);
          }
        }
        keys.delete();
      }
    }
    if (shapes.size() == KeyShape.values().length) {
      neverServed.forEach(base -> cluster.fault(base + " never got status " + base.status()));
    }
  }

  /** Each request meets all keys of the shape. Returns the response to the one without options. */
  private Response sendWithOptions(BaseRequest line, ShapedKeys keys) throws Exception {
    keys.restore();
    BaseRequest base = line.with(keys.values);
    Response plain = send(base, base.plain());
    List<Variant> variants = OptionVariants.of(base, keys.values.get("pastRevision"));
    for (int i = 0; i < variants.size(); i++) {
      if (!base.isRead() && keys.restore()) {
        base = line.with(keys.values);
        variants = OptionVariants.of(base, keys.values.get("pastRevision"));
      }
      send(base, variants.get(i));
    }
    return plain;
  }

  private Response send(BaseRequest base, Variant request) throws IOException {
    cluster.send(base, request, node, state.outsiderToken);
    return cluster.send(base, request, node, state.token);
  }
}
