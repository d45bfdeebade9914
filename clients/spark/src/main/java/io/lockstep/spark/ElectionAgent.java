package io.lockstep.spark;

import io.lockstep.client.Candidacy;
import io.lockstep.client.Candidacy.Term;
import io.lockstep.ha.Namespace;
import java.util.concurrent.CompletableFuture;
import org.apache.spark.deploy.master.LeaderElectable;
import org.apache.spark.deploy.master.LeaderElectionAgent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Campaigns for one term, because a Spark master exits when its leadership is revoked. */
final class ElectionAgent implements LeaderElectionAgent, Candidacy.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionAgent.class);

  private final Namespace namespace;
  private final RecoveryStore store;
  private final LeaderElectable master;
  private final CompletableFuture<Candidacy> candidacy = new CompletableFuture<>();
  private volatile boolean stopped;

  private ElectionAgent(Namespace namespace, RecoveryStore store, LeaderElectable master) {
    this.namespace = namespace;
    this.store = store;
    this.master = master;
  }

  static ElectionAgent start(Namespace namespace, RecoveryStore store, LeaderElectable master) {
    ElectionAgent agent = new ElectionAgent(namespace, store, master);
    agent.candidacy.complete(namespace.election().start(agent));
    return agent;
  }

  @Override
  public LeaderElectable masterInstance() {
    return master;
  }

  @Override
  public void elected(Term term) {
    LOG.info("Elected: {}", term.leadership());
    store.begin(term);
    master.electedLeader();
  }

  @Override
  public void revoked() {
    candidacy.join().close();
    if (!stopped) {
      master.revokedLeadership();
    }
  }

  /** Stops the master, which would otherwise look like a working standby. */
  @Override
  public void failed(Throwable error) {
    LOG.error("This master stops, because it cannot campaign in Lockstep.", error);
    master.revokedLeadership();
  }

  @Override
  public void stop() {
    stopped = true;
    candidacy.join().close();
    namespace.close();
  }
}
