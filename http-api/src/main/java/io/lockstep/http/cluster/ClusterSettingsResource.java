package io.lockstep.http.cluster;

import io.lockstep.http.request.JsonBody;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.resource.AcceptHeader;
import io.lockstep.http.resource.AllowedMethods;
import io.lockstep.http.resource.Resource;
import io.lockstep.http.resource.UnsupportedHeaders;
import io.lockstep.http.server.ClusterDirectory;
import io.lockstep.http.server.Exchange;
import io.lockstep.http.service.Coordinator;
import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.MembershipChange;

/** {@code POST /v1/cluster:configure}: changes settings that all members share. */
public final class ClusterSettingsResource implements Resource {
  /** The path. */
  public static final String PATH = "/v1/cluster:configure";

  private final Coordinator coordinator;
  private final ClusterDirectory directory;

  public ClusterSettingsResource(Coordinator coordinator, ClusterDirectory directory) {
    this.coordinator = coordinator;
    this.directory = directory;
  }

  @Override
  public UnsupportedHeaders unsupportedHeaders() {
    return MemberChangeRequests.UNSUPPORTED;
  }

  @Override
  public void serve(Exchange exchange) {
    exchange.route("POST /v1/cluster:configure");
    AcceptHeader.json(exchange);
    AllowedMethods.postOnly(exchange);
    exchange.query().finish();
    exchange.body(
        body -> {
          JsonBody json = JsonBody.parse(body);
          Boolean leaseReads = json.flag("lease_reads");
          json.finish();
          if (leaseReads == null) {
            throw JsonBody.missing("lease_reads");
          }
          MemberChangeRequests.submit(
              coordinator,
              exchange,
              new MembershipChange.LeaseReads(leaseReads),
              done -> answer(exchange, done));
        });
  }

  private void answer(Exchange exchange, ChangeOutcome.Done done) {
    JsonWriter json =
        exchange
            .json()
            .begin()
            .field("index", done.index())
            .field("lease_reads", done.membership().leaseReads())
            .field("lease_ms", done.membership().leaseMillis());
    MemberFields.write(
        json, directory, done.membership(), coordinator.view().members(), member -> {});
    exchange.answer(200, coordinator.view().revision(), json.end());
  }
}
