package io.lockstep.etcd;

import com.google.protobuf.Message;
import io.lockstep.frontend.backup.Backups;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.watch.WatchHub;
import io.lockstep.service.Coordinator;

/** Starts the calls of etcd's API that the transports of one event loop receive. */
public final class EtcdService {
  /**
   * The etcd version that this node reports. It is the lowest that kubeadm 1.34 accepts. From
   * 3.5.13 on, Kubernetes relies on the progress requests of watches.
   */
  public static final String SERVER_VERSION = "3.5.24";

  private final EtcdNode node;
  private final Reads reads;
  private final WatchHub hub;
  private final Backups backups;

  public EtcdService(
      Coordinator coordinator,
      ClusterDirectory directory,
      Reads reads,
      WatchHub hub,
      Backups backups,
      LargeResponseLimit largeResponses) {
    this.node = new EtcdNode(coordinator, directory, largeResponses);
    this.reads = reads;
    this.hub = hub;
    this.backups = backups;
  }

  /** Starts a call. Returns the receiver of its requests, which ignores them once it is over. */
  public RequestStream start(EtcdMethod method, Exchange exchange, Transport transport) {
    EtcdCall call = new EtcdCall(this, method, exchange, transport);
    RequestStream handler = method.handler().apply(call);
    return new RequestStream() {
      @Override
      public void accept(Message request) {
        if (!call.isOver()) {
          call.run(() -> handler.accept(request));
        }
      }

      @Override
      public void end() {
        if (!call.isOver()) {
          call.run(handler::end);
        }
      }
    };
  }

  EtcdNode node() {
    return node;
  }

  Reads reads() {
    return reads;
  }

  WatchHub hub() {
    return hub;
  }

  Backups backups() {
    return backups;
  }
}
