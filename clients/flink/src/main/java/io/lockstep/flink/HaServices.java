package io.lockstep.flink;

import io.lockstep.client.KeyValues;
import io.lockstep.client.Leadership;
import io.lockstep.ha.Namespace;
import java.io.IOException;
import java.util.Collection;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.RecoveryClaimMode;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.blob.BlobUtils;
import org.apache.flink.runtime.checkpoint.CheckpointIDCounter;
import org.apache.flink.runtime.checkpoint.CheckpointRecoveryFactory;
import org.apache.flink.runtime.checkpoint.CompletedCheckpoint;
import org.apache.flink.runtime.checkpoint.CompletedCheckpointStore;
import org.apache.flink.runtime.checkpoint.DefaultCompletedCheckpointStore;
import org.apache.flink.runtime.checkpoint.DefaultCompletedCheckpointStoreUtils;
import org.apache.flink.runtime.highavailability.AbstractHaServices;
import org.apache.flink.runtime.highavailability.FileSystemApplicationResultStore;
import org.apache.flink.runtime.highavailability.FileSystemJobResultStore;
import org.apache.flink.runtime.highavailability.HighAvailabilityServicesUtils;
import org.apache.flink.runtime.jobmanager.ApplicationStore;
import org.apache.flink.runtime.jobmanager.DefaultApplicationStore;
import org.apache.flink.runtime.jobmanager.DefaultExecutionPlanStore;
import org.apache.flink.runtime.jobmanager.ExecutionPlanStore;
import org.apache.flink.runtime.jobmanager.NoOpExecutionPlanStoreWatcher;
import org.apache.flink.runtime.leaderretrieval.LeaderRetrievalService;
import org.apache.flink.runtime.state.SharedStateRegistryFactory;
import org.jspecify.annotations.Nullable;

/**
 * Connects the election and the stores of one Flink process.
 *
 * <p>Checkpoints and their counter use the token of the term in which their JobMaster started. The
 * dispatcher's writes use the latest token of this process: a deposed dispatcher retries its
 * clean-ups without end, and the next one in the process starts only after they have succeeded.
 */
@SuppressWarnings("try") // Flink declares that close throws Exception.
final class HaServices extends AbstractHaServices {
  static final String REST_SERVER = "rest-server";

  private final Namespace namespace;
  private final LeaderAddresses addresses;
  private final AtomicReference<@Nullable Leadership> latestLeadership;
  private final Path storage;

  HaServices(
      Configuration configuration,
      Executor executor,
      Namespace namespace,
      LeaderAddresses addresses,
      AtomicReference<@Nullable Leadership> latestLeadership)
      throws IOException {
    super(
        configuration,
        listener -> new ElectionDriver(namespace, addresses, latestLeadership, listener),
        executor,
        BlobUtils.createBlobStoreFromConfig(configuration),
        FileSystemJobResultStore.fromConfiguration(configuration, executor),
        FileSystemApplicationResultStore.fromConfiguration(configuration, executor));
    this.namespace = namespace;
    this.addresses = addresses;
    this.latestLeadership = latestLeadership;
    this.storage = HighAvailabilityServicesUtils.getClusterHighAvailableStoragePath(configuration);
  }

  @Override
  protected LeaderRetrievalService createLeaderRetrievalService(String component) {
    return addresses.retriever(component);
  }

  @Override
  protected CheckpointRecoveryFactory createCheckpointRecoveryFactory() {
    return new CheckpointRecoveryFactory() {
      @Override
      public CompletedCheckpointStore createRecoveredCompletedCheckpointStore(
          JobID job,
          int retained,
          SharedStateRegistryFactory registries,
          Executor executor,
          RecoveryClaimMode mode)
          throws Exception {
        KeyValues keys = guardedKeys();
        HandleStore<CompletedCheckpoint> store =
            new HandleStore<>(
                namespace, () -> keys, jobPrefix(job) + "checkpoints/", storage, "checkpoint-");
        Collection<CompletedCheckpoint> checkpoints =
            DefaultCompletedCheckpointStoreUtils.retrieveCompletedCheckpoints(
                store, HandleNames.INSTANCE);
        return new DefaultCompletedCheckpointStore<>(
            retained,
            store,
            HandleNames.INSTANCE,
            checkpoints,
            registries.create(executor, checkpoints, mode),
            executor);
      }

      @Override
      public CheckpointIDCounter createCheckpointIDCounter(JobID job) {
        return new CheckpointCounter(guardedKeys(), jobPrefix(job) + "last-checkpoint-id");
      }
    };
  }

  @Override
  protected ExecutionPlanStore createExecutionPlanStore() throws IOException {
    // Only the leader changes plans, so it needs no watch of them.
    return new DefaultExecutionPlanStore<>(
        new HandleStore<>(namespace, this::guardedKeys, namespace.key("plans/"), storage, "plan-"),
        NoOpExecutionPlanStoreWatcher.INSTANCE,
        HandleNames.INSTANCE);
  }

  @Override
  protected ApplicationStore createApplicationStore() throws IOException {
    String prefix = namespace.key("applications/");
    return new DefaultApplicationStore<>(
        new HandleStore<>(namespace, this::guardedKeys, prefix, storage, "application-"),
        HandleNames.INSTANCE);
  }

  /** Flink resigns before it calls this, so the deletion needs a term of its own. */
  @Override
  public void cleanupAllData() throws Exception {
    try (Leadership leadership = namespace.election().tryCampaign().orElse(null)) {
      if (leadership == null) {
        logger.info("Keeping the data of {}, because another JobManager leads.", namespace.key(""));
      } else {
        latestLeadership.set(leadership);
        super.cleanupAllData();
      }
    }
  }

  @Override
  protected void internalCleanup() {
    guardedKeys().deletePrefix(namespace.key(""));
  }

  @Override
  protected void internalCleanupJobData(JobID job) {
    // A deposed dispatcher succeeds once the new leader has done the work.
    if (!namespace.list(jobPrefix(job)).isEmpty()) {
      guardedKeys().deletePrefix(jobPrefix(job));
    }
  }

  @Override
  protected void internalClose() {
    addresses.close();
    namespace.close();
  }

  @Override
  protected String getLeaderPathForResourceManager() {
    return "resource-manager";
  }

  @Override
  protected String getLeaderPathForDispatcher() {
    return "dispatcher";
  }

  @Override
  protected String getLeaderPathForJobManager(JobID job) {
    return "job-" + job;
  }

  @Override
  protected String getLeaderPathForRestServer() {
    return REST_SERVER;
  }

  private String jobPrefix(JobID job) {
    return namespace.key("jobs/" + job + "/");
  }

  private KeyValues guardedKeys() {
    Leadership leadership = latestLeadership.get();
    if (leadership == null) {
      throw new IllegalStateException("This JobManager cannot write before it is elected.");
    }
    return namespace.guardedBy(leadership);
  }
}
