package io.lockstep.http.users;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.NodeId;
import io.lockstep.service.Coordinator;
import io.lockstep.service.MemberReports;
import java.util.ArrayList;
import java.util.List;

/** Tells from the members' reports whether other machines can use a cluster without permissions. */
public final class NetworkExposure {
  private static final String REMEDY =
      " Give each client a role, and run 'lockstep auth mode enforce'"
          + " (docs/how-to/control-access.md).";

  private final Coordinator coordinator;

  public NetworkExposure(Coordinator coordinator) {
    this.coordinator = coordinator;
  }

  /** Whether a client on the network needs no role of its own to read keys. */
  public boolean isOpen(KvView view) {
    boolean anybodyReads =
        !view.access().mode().enforces()
            || view.authorization(Principal.ANONYMOUS.text())
                .rights()
                .allowsAny(ObjectKind.KEY, Verb.READ, Permission.ALL_NAMES);
    return anybodyReads && !membersFacingNetwork().isEmpty();
  }

  /** The warnings for a cluster in the mode {@code off}. */
  public List<String> warnings(KvView view) {
    List<String> warnings = new ArrayList<>();
    if (view.access().mode() != AuthMode.OFF) {
      return warnings;
    }
    List<String> members = membersFacingNetwork();
    if (!members.isEmpty()) {
      warnings.add(
          "The mode of permissions is off, and a port of %s faces the network."
                  .formatted(String.join(", ", members))
              + " Each client that connects can read and delete everything."
              + REMEDY);
    } else if (view.access().userCount() > 0) {
      warnings.add(
          "The cluster has users, but the mode of permissions is off, so their roles limit nothing."
              + REMEDY);
    }
    return warnings;
  }

  private List<String> membersFacingNetwork() {
    return coordinator.status().membership().members().stream()
        .filter(member -> {
          MemberReports.Known known = coordinator.reports().of(member);
          return known != null && known.report().facesNetwork();
        })
        .map(NodeId::text)
        .toList();
  }
}
