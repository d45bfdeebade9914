package io.lockstep.http.findings;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.NodeQuotas;
import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.service.Coordinator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * {@code GET /v1/findings}: the problems that this node sees and the client may know, the most
 * urgent first. It needs no leader.
 */
public final class FindingsResource {
  private final Coordinator coordinator;
  private final ClusterFindings ofCluster;
  private final NodeQuotas nodeQuotas;

  public FindingsResource(
      Coordinator coordinator, ClusterFindings ofCluster, NodeQuotas nodeQuotas) {
    this.coordinator = coordinator;
    this.ofCluster = ofCluster;
    this.nodeQuotas = nodeQuotas;
  }

  public void serve(Exchange exchange) {
    exchange.refuseBody();
    exchange.query().finish();
    exchange.access().whenAllowed(new AccessCheck.ForAnyUser(), () -> find(exchange));
  }

  private void find(Exchange exchange) {
    KvView view = coordinator.local().view();
    Authorization reader = exchange.access().reader(view);
    boolean readsCluster = reader == null || reader.allows(Need.on(ObjectKind.CLUSTER, Verb.READ));
    List<Finding> findings = new ArrayList<>(new Readiness(coordinator).findings(exchange));
    if (readsCluster) {
      findings.addAll(ofCluster.all(reader));
    }
    new SequenceFindings(exchange, view)
        .find(
            readsCluster,
            ofSequences -> {
              findings.addAll(ofSequences);
              if (hasCurrentObjects(view)) {
                new ObjectFindings(exchange, view, nodeQuotas)
                    .find(
                        coordinator,
                        ofObjects -> {
                          findings.addAll(ofObjects);
                          answer(exchange, view, findings);
                        });
              } else {
                answer(exchange, view, findings);
              }
            });
  }

  /** Otherwise a critical finding says why not, and each job would soon look late. */
  private boolean hasCurrentObjects(KvView view) {
    return coordinator.status().leader() != null
        && coordinator.mayServe()
        && coordinator.recovery().isDone()
        && !view.isUnloaded();
  }

  private void answer(Exchange exchange, KvView view, List<Finding> findings) {
    findings.sort(Comparator.comparing(Finding::code));
    JsonWriter json = exchange.json().begin().field("node", coordinator.self().text());
    json.name("findings").beginArray();
    findings.forEach(finding -> finding.write(json));
    exchange.answer(200, view.revision(), json.endArray().end());
  }
}
