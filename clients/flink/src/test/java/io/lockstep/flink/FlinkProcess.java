package io.lockstep.flink;

import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.RecoveryClaimMode;
import org.apache.flink.runtime.checkpoint.CheckpointIDCounter;
import org.apache.flink.runtime.checkpoint.CompletedCheckpointStore;
import org.apache.flink.runtime.highavailability.HighAvailabilityServices;
import org.apache.flink.runtime.jobmanager.ExecutionPlanStore;
import org.apache.flink.runtime.leaderelection.LeaderContender;
import org.apache.flink.runtime.leaderelection.LeaderElection;
import org.apache.flink.runtime.leaderretrieval.LeaderRetrievalListener;
import org.apache.flink.runtime.state.SharedStateRegistry;

/** The services of one process with one component. It records Flink's callbacks. */
final class FlinkProcess implements LeaderContender, LeaderRetrievalListener {
  final HighAvailabilityServices services;
  final LeaderElection election;
  final BlockingQueue<UUID> grants = new LinkedBlockingQueue<>();
  final BlockingQueue<String> addresses = new LinkedBlockingQueue<>();
  final BlockingQueue<Exception> errors = new LinkedBlockingQueue<>();
  final CountDownLatch revoked = new CountDownLatch(1);
  volatile Runnable onAddress = () -> {};

  FlinkProcess(Configuration configuration) throws Exception {
    services = new LockstepHaServicesFactory().createHAServices(configuration, Runnable::run);
    election = services.getDispatcherLeaderElection();
    election.startLeaderElection(this);
    services.getDispatcherLeaderRetriever().start(this);
  }

  CompletedCheckpointStore checkpoints(JobID job) throws Exception {
    return services
        .getCheckpointRecoveryFactory()
        .createRecoveredCompletedCheckpointStore(
            job, 2, SharedStateRegistry.DEFAULT_FACTORY, Runnable::run, RecoveryClaimMode.DEFAULT);
  }

  CheckpointIDCounter counter(JobID job) throws Exception {
    return services.getCheckpointRecoveryFactory().createCheckpointIDCounter(job);
  }

  ExecutionPlanStore plans() throws Exception {
    ExecutionPlanStore plans = services.getExecutionPlanStore();
    plans.start(
        new ExecutionPlanStore.ExecutionPlanListener() {
          @Override
          public void onAddedExecutionPlan(JobID job) {}

          @Override
          public void onRemovedExecutionPlan(JobID job) {}
        });
    return plans;
  }

  @Override
  public void grantLeadership(UUID session) {
    grants.add(session);
  }

  @Override
  public void revokeLeadership() {
    revoked.countDown();
  }

  @Override
  public void notifyLeaderAddress(String address, UUID session) {
    onAddress.run();
    addresses.add(address == null ? "none" : address);
  }

  @Override
  public void handleError(Exception error) {
    errors.add(error);
  }
}
