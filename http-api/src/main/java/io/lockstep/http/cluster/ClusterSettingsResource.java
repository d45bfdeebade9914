package io.lockstep.http.cluster;

import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.Command.SetLeaderZone;
import io.lockstep.kv.command.Zones;
import io.lockstep.raft.Membership;
import io.lockstep.raft.MembershipChange;
import io.lockstep.service.Coordinator;

/** {@code POST /v1/cluster:configure}: changes settings that all members share. */
public final class ClusterSettingsResource {
  private final Coordinator coordinator;
  private final Mutations mutations;
  private final ClusterDirectory directory;

  public ClusterSettingsResource(Coordinator coordinator, ClusterDirectory directory) {
    this.mutations = new Mutations(coordinator);
    this.coordinator = coordinator;
    this.directory = directory;
  }

  public void serve(Exchange exchange) {
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      Boolean leaseReads = json.flag("lease_reads");
      String zone = json.text("leader_zone");
      json.finish();
      if (zone != null && leaseReads != null) {
        throw FieldProblems.bad("leader_zone", "cannot be combined with field 'lease_reads'");
      }
      if (zone != null) {
        setLeaderZone(exchange, json, zone);
      } else if (leaseReads == null) {
        throw FieldProblems.bad("lease_reads", "or field 'leader_zone' is required");
      } else {
        MemberChangeRequests.submit(
            coordinator,
            exchange,
            new MembershipChange.LeaseReads(leaseReads),
            done ->
                answer(
                    exchange,
                    done.index(),
                    done.membership(),
                    coordinator.view().members().leaderZone()));
      }
    });
  }

  private void setLeaderZone(Exchange exchange, JsonBody json, String text) {
    String zone;
    try {
      zone = Zones.parse(text);
    } catch (IllegalArgumentException e) {
      throw json.refuse("leader_zone", "must have " + Zones.RULE);
    }
    mutations.submit(
        exchange,
        new SetLeaderZone(zone),
        json,
        (x, applied, result) ->
            answer(x, applied.index(), coordinator.status().membership(), zone));
  }

  private void answer(Exchange exchange, long index, Membership membership, String leaderZone) {
    JsonWriter json =
        exchange
            .json()
            .begin()
            .field("index", index)
            .field("lease_reads", membership.leaseReads())
            .field("lease_ms", membership.leaseMillis());
    if (!leaderZone.isEmpty()) {
      json.field("leader_zone", leaderZone);
    }
    MemberFields.write(json, directory, membership, coordinator.view().members(), member -> {});
    exchange.answer(200, coordinator.view().revision(), json.end());
  }
}
