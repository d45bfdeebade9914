package io.lockstep.flink;

import io.lockstep.client.Candidacy;
import io.lockstep.client.Candidacy.Term;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.Leadership;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Subscription;
import io.lockstep.client.UnavailableException;
import io.lockstep.ha.Namespace;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.flink.runtime.leaderelection.LeaderElectionDriver;
import org.apache.flink.runtime.leaderelection.LeaderInformation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Campaigns for all components of a JobManager, and publishes their addresses while it leads. */
final class ElectionDriver implements LeaderElectionDriver, Candidacy.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionDriver.class);

  private final LeaderAddresses addresses;
  private final AtomicReference<@Nullable Leadership> latestLeadership;
  private final LeaderElectionDriver.Listener flink;
  private final Candidacy candidacy;
  private final Subscription changes;

  /** Flink publishes under the lock that a revocation needs, so that call must not wait. */
  private final ExecutorService writes = LeaderAddresses.newExecutor("lockstep-address-writes");

  private volatile @Nullable Term latestTerm;
  private volatile boolean closed;

  ElectionDriver(
      Namespace namespace,
      LeaderAddresses addresses,
      AtomicReference<@Nullable Leadership> latestLeadership,
      LeaderElectionDriver.Listener flink) {
    this.addresses = addresses;
    this.latestLeadership = latestLeadership;
    this.flink = flink;

    addresses.onError(this::endTerm);
    // Flink publishes an address again if someone else has changed or deleted it.
    this.changes = addresses.subscribe(flink::onLeaderInformationChange, flink::onError);
    // This comes last, because the callbacks use the other fields.
    this.candidacy = namespace.election().start(this);
  }

  @Override
  public void elected(Term term) {
    LOG.info("Elected: {}", term.leadership());
    latestLeadership.set(term.leadership());
    latestTerm = term;
    flink.onGrantLeadership(UUID.randomUUID());
  }

  @Override
  public void revoked() {
    // Flink closes the driver under the lock that this call needs.
    if (!closed) {
      LOG.info("The leadership has ended.");
      flink.onRevokeLeadership();
    }
  }

  @Override
  public void failed(Throwable error) {
    flink.onError(error);
  }

  @Override
  public boolean hasLeadership() {
    Term term = latestTerm;
    return term != null && term.isActive();
  }

  @Override
  public void publishLeaderInformation(String component, LeaderInformation leader) {
    Term term = latestTerm;
    if (term != null) {
      try {
        writes.execute(() -> write(term, component, leader));
      } catch (Throwable e) {
        fail(term, e);
      }
    }
  }

  private void write(Term term, String component, LeaderInformation leader) {
    if (!term.isActive()) {
      return;
    }
    try {
      addresses.write(term.leadership(), component, leader);
    } catch (LockstepException e) {
      if (leader.isEmpty()) {
        LOG.warn("The address of {} may stay until the leadership ends.", component, e);
      } else if (e instanceof UnavailableException || e instanceof GrantLostException) {
        LOG.warn("Resigning, because the address of {} could not be published.", component, e);
        term.end();
      } else {
        fail(term, e);
      }
    } catch (Throwable e) {
      fail(term, e);
    }
  }

  private void fail(Term term, Throwable error) {
    term.end();
    if (!closed) {
      flink.onError(error);
    }
  }

  private void endTerm() {
    Term term = latestTerm;
    if (term != null) {
      term.end();
    }
  }

  @Override
  public void deleteLeaderInformation(String component) {
    publishLeaderInformation(component, LeaderInformation.empty());
  }

  @Override
  public void close() {
    closed = true;
    changes.close();
    writes.shutdown();
    candidacy.close();
  }
}
