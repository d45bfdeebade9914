package io.lockstep.frontend.auth;

import io.lockstep.frontend.request.Target;
import io.lockstep.frontend.tls.ClientIdentity;
import io.lockstep.raft.NodeId;
import io.lockstep.service.Coordinator;
import java.util.Set;
import java.util.function.Supplier;

/** Refuses the certificates of members that have left the cluster. Thread-safe. */
public final class RemovedMembers {
  /** If it is 1, the certificate of a removed member still lets that member join. */
  public static final String VARIABLE = "LOCKSTEP_REMOVED_MAY_JOIN";

  private static final Set<String> PATHS_OF_JOINING = Set.of("/v1/cluster", "/v1/cluster/members");

  private final Coordinator coordinator;
  private final boolean mayJoin;

  /**
   * Creates the check of a node.
   *
   * @param mayJoin see {@link #VARIABLE}
   */
  public RemovedMembers(Coordinator coordinator, boolean mayJoin) {
    this.coordinator = coordinator;
    this.mayJoin = mayJoin;
  }

  /** As {@link #check(ClientIdentity)}, for an HTTP request. */
  public ClientIdentity check(ClientIdentity client, Supplier<Target> target) {
    ClientIdentity checked = check(client);
    boolean joins =
        mayJoin && !checked.equals(client) && PATHS_OF_JOINING.contains(target.get().path());
    return joins ? client : checked;
  }

  /** Returns {@code client}, or a refusal if it has the certificate of a removed member. */
  public ClientIdentity check(ClientIdentity client) {
    if (client instanceof ClientIdentity.Known(String name, boolean isMember)
        && isMember
        && isRemoved(new NodeId(name))) {
      return new ClientIdentity.Refused(
          "the member "
              + name
              + " was removed, so its certificate has no rights. To add this id again, start its"
              + " node with --join-token-file and an administrator's auth token");
    }
    return client;
  }

  /** The founder of a restored cluster is a member although the state may list it as removed. */
  private boolean isRemoved(NodeId id) {
    return coordinator.view().members().isRemoved(id)
        && !coordinator.status().membership().isMember(id);
  }
}
