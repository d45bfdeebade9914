package io.lockstep.spark;

import io.lockstep.ha.Candidacy;
import io.lockstep.ha.Namespace;
import io.lockstep.ha.Term;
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
  private final Candidacy candidacy;

  private ElectionAgent(Namespace namespace, RecoveryStore store, LeaderElectable master) {
    this.namespace = namespace;
    this.store = store;
    this.master = master;
    this.candidacy = new Candidacy(namespace, this);
  }

  static ElectionAgent start(Namespace namespace, RecoveryStore store, LeaderElectable master) {
    ElectionAgent agent = new ElectionAgent(namespace, store, master);
    agent.candidacy.start();
    return agent;
  }

  @Override
  public LeaderElectable masterInstance() {
    return master;
  }

  @Override
  public void elected(Term term) {
    store.begin(term);
    master.electedLeader();
  }

  @Override
  public boolean revoked() {
    master.revokedLeadership();
    return false;
  }

  /** Stops the master, which would otherwise look like a working standby. */
  @Override
  public void failed(Throwable error) {
    LOG.error("This master stops, because it cannot campaign in Lockstep.", error);
    master.revokedLeadership();
  }

  @Override
  public void stop() {
    candidacy.close();
    namespace.close();
  }
}
