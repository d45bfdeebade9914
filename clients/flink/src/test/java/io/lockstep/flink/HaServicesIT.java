package io.lockstep.flink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Leadership;
import io.lockstep.client.Lockstep;
import io.lockstep.conformance.FaultProxy;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.flink.api.common.ApplicationID;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.JobInfo;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.HighAvailabilityOptions;
import org.apache.flink.runtime.application.AbstractApplication;
import org.apache.flink.runtime.blob.PermanentBlobService;
import org.apache.flink.runtime.checkpoint.CheckpointIDCounter;
import org.apache.flink.runtime.checkpoint.CheckpointProperties;
import org.apache.flink.runtime.checkpoint.CheckpointRetentionPolicy;
import org.apache.flink.runtime.checkpoint.CheckpointsCleaner;
import org.apache.flink.runtime.checkpoint.CompletedCheckpoint;
import org.apache.flink.runtime.checkpoint.CompletedCheckpointStore;
import org.apache.flink.runtime.highavailability.AbstractHaServices;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobmanager.ApplicationStore;
import org.apache.flink.runtime.jobmanager.ApplicationStoreEntry;
import org.apache.flink.runtime.jobmanager.ExecutionPlanStore;
import org.apache.flink.runtime.leaderelection.LeaderElectionDriver;
import org.apache.flink.runtime.persistence.PossibleInconsistentStateException;
import org.apache.flink.runtime.state.CompletedCheckpointStorageLocation;
import org.apache.flink.runtime.state.memory.NonPersistentMetadataCheckpointStorageLocation;
import org.apache.flink.util.ExceptionUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls the relocated jar through Flink's interfaces, with a real node. */
@Timeout(300)
@ExtendWith(LockstepExtension.class)
class HaServicesIT {
  private static final String OPTION = "high-availability.lockstep.";

  @TempDir Path storage;
  private final JobID job = new JobID();
  private final String clusterId = UUID.randomUUID().toString();
  private final String prefix = "flink/" + clusterId + "/";
  private final Configuration configuration = new Configuration();
  private final List<FlinkProcess> processes = new ArrayList<>();
  private Lockstep client;
  private FaultProxy proxy;

  @BeforeEach
  void configure(LockstepNode node) throws IOException {
    client = node.connect();
    proxy = FaultProxy.start(List.of(URI.create(node.endpoint())));
    configuration.set(HighAvailabilityOptions.HA_MODE, LockstepHaServicesFactory.class.getName());
    configuration.set(HighAvailabilityOptions.HA_STORAGE_PATH, storage.toUri().toString());
    configuration.set(HighAvailabilityOptions.HA_CLUSTER_ID, clusterId);
    configuration.setString(OPTION + "endpoints", "['" + proxy.endpoints().get(0) + "']");
    configuration.setString(OPTION + "ttl", "1 h");
  }

  @Test
  void missingClusterIdIsRefusedWithTheRemedy() {
    configuration.removeConfig(HighAvailabilityOptions.HA_CLUSTER_ID);

    String message = assertThrows(IllegalArgumentException.class, this::start).getMessage();

    assertTrue(message.contains("high-availability.cluster-id is missing"), message);
  }

  @AfterEach
  void stop() throws Exception {
    proxy.heal();
    for (FlinkProcess process : processes) {
      process.election.close();
      process.services.close();
    }
    proxy.close();
    client.close();
  }

  @Test
  void nextLeaderRecoversAllStoresAndRemovesTheirKeysAndFiles() throws Exception {
    FlinkProcess first = elect();
    ExecutionPlanStore plans = first.plans();
    plans.putExecutionPlan(new JobGraph(job, "old"));
    plans.putExecutionPlan(new JobGraph(job, "new"));
    Application application = new Application(new ApplicationID(), "shop");
    applications(first).putApplication(application);
    assertEquals(1, first.counter(job).getAndIncrement());
    first.counter(job).setCount(8);
    CompletedCheckpointStore checkpoints = first.checkpoints(job);
    for (int i = 0; i < 3; i++) {
      add(checkpoints, first.counter(job).getAndIncrement());
    }
    first.counter(job).shutdown(JobStatus.SUSPENDED).get();
    first.election.close();

    FlinkProcess next = elect();
    assertEquals(List.of(9L, 10L), checkpointIds(next));
    assertEquals(11, next.counter(job).get());
    assertEquals(List.of(job), next.plans().getJobIds());
    assertEquals("new", next.plans().recoverExecutionPlan(job).getName());
    ApplicationID id = applications(next).getApplicationIds().iterator().next();
    assertEquals(Optional.of(application), applications(next).recoverApplication(id));
    assertEquals(4, files().size());

    next.checkpoints(job).shutdown(JobStatus.FINISHED, new CheckpointsCleaner());
    next.plans().globalCleanupAsync(job, Runnable::run).get();
    applications(next).globalCleanupAsync(id, Runnable::run).get();
    next.services.globalCleanupAsync(job, Runnable::run).get();
    assertEquals(List.of(), client.kv().list(prefix));
    assertEquals(List.of(), files());
  }

  @Test
  void everyWriteOfADeposedLeaderIsRefused() throws Exception {
    FlinkProcess old = elect();
    CompletedCheckpointStore checkpoints = old.checkpoints(job);
    CheckpointIDCounter counter = old.counter(job);
    ExecutionPlanStore plans = old.plans();
    add(checkpoints, counter.getAndIncrement());
    plans.putExecutionPlan(new JobGraph(job, "kept"));
    List<KeyValue> keys = client.kv().list(prefix);
    List<Path> files = files();
    client
        .http()
        .call(
            ApiRequest.delete("/v1/elections/" + ApiRequest.escape(prefix + "leader"))
                .query("force", true)
                .query("reason", "test"));
    FlinkProcess next = elect();

    assertRefused(() -> add(checkpoints, 2));
    assertRefused(() -> checkpoints.shutdown(JobStatus.FAILED, new CheckpointsCleaner()));
    assertRefused(counter::getAndIncrement);
    assertRefused(() -> counter.setCount(1));
    assertRefused(() -> counter.shutdown(JobStatus.FAILED).get());
    assertRefused(() -> plans.putExecutionPlan(new JobGraph(job, "replaced")));
    assertRefused(() -> plans.globalCleanupAsync(job, Runnable::run).get());
    assertRefused(() -> applications(old).putApplication(new Application(new ApplicationID(), "")));
    assertRefused(() -> old.services.globalCleanupAsync(job, Runnable::run).get());
    old.services.cleanupAllData();
    assertEquals(keys, client.kv().list(prefix));
    assertEquals(files, files());
    old.revoked.await();

    // In a later term, the old JobMaster is still refused, and the old dispatcher can finish.
    next.election.close();
    old.grants.take();
    assertRefused(counter::getAndIncrement);
    plans.globalCleanupAsync(job, Runnable::run).get();
    assertEquals(List.of(), plans.getJobIds());
  }

  @Test
  void silentNetworkEndsTheLeadershipAndKeepsTheFileOfAnOpenWrite() throws Exception {
    configuration.setString(OPTION + "ttl", "10 s");
    FlinkProcess process = start();
    UUID session = process.grants.take();
    CompletedCheckpointStore checkpoints = process.checkpoints(job);
    proxy.silence();

    assertThrows(PossibleInconsistentStateException.class, () -> add(checkpoints, 1));
    assertEquals(1, files().size());
    try (Leadership other = client.election(prefix + "leader").campaign(Duration.ofMinutes(2))) {
      assertFalse(process.election.hasLeadershipAsync(session).get(), other::toString);
      process.revoked.await();
    }
    proxy.heal();
    assertNotEquals(session, process.grants.take());
  }

  @Test
  void publishingAnAddressDoesNotWaitForASilentNetwork() throws Exception {
    FlinkProcess leader = start();
    UUID session = leader.grants.take();
    proxy.silence();

    leader.election.confirmLeadershipAsync(session, "first").get(1, TimeUnit.MINUTES);

    assertTrue(leader.election.hasLeadershipAsync(session).get(1, TimeUnit.MINUTES));
    assertEquals(List.of(), client.kv().list(prefix));
  }

  @Test
  void addressIsRepairedAndEndsWithItsLeader() throws Exception {
    FlinkProcess leader = start();
    leader.election.confirmLeadershipAsync(leader.grants.take(), "first").get();
    assertEquals("first", leader.addresses.take());
    FlinkProcess standby = start();
    assertEquals("first", standby.addresses.take());

    client.kv().put(prefix + "addresses/dispatcher", "damaged");
    assertEquals("none", standby.addresses.take());
    assertEquals("first", standby.addresses.take());
    leader.election.close();
    assertEquals("none", standby.addresses.take());
    standby.election.confirmLeadershipAsync(standby.grants.take(), "second").get();
    assertEquals("second", standby.addresses.take());
  }

  @Test
  void refusedAddressEndsTheTerm() throws Exception {
    FlinkProcess leader = start();

    leader.election.confirmLeadershipAsync(leader.grants.take(), "x".repeat(600_000)).get();

    assertTrue(leader.revoked.await(1, TimeUnit.MINUTES));
    assertNotNull(leader.errors.take());
  }

  @Test
  void unexpectedErrorInTheWriteOfAnAddressEndsTheTerm() throws Exception {
    FlinkProcess leader = elect();
    Object service = field(AbstractHaServices.class, "leaderElectionService", leader.services);
    LeaderElectionDriver driver =
        (LeaderElectionDriver) field(service.getClass(), "leaderElectionDriver", service);

    driver.publishLeaderInformation("dispatcher", null);

    assertTrue(leader.revoked.await(1, TimeUnit.MINUTES));
    assertInstanceOf(NullPointerException.class, leader.errors.take().getCause());
  }

  @ParameterizedTest
  @ValueSource(classes = {IllegalStateException.class, AbstractMethodError.class})
  void errorOfASubscriberEndsTheTerm(Class<? extends Throwable> type) throws Exception {
    Throwable error = type.getConstructor().newInstance();
    FlinkProcess leader = start();
    leader.onAddress =
        () -> {
          leader.onAddress = () -> {};
          ExceptionUtils.rethrow(error);
        };

    leader.election.confirmLeadershipAsync(leader.grants.take(), "first").get();

    assertTrue(leader.revoked.await(1, TimeUnit.MINUTES));
    assertSame(error, leader.errors.take().getCause());
    leader.election.confirmLeadershipAsync(leader.grants.take(), "second").get();
    assertEquals("none", leader.addresses.take());
    assertEquals("second", leader.addresses.take());
  }

  @ParameterizedTest
  @ValueSource(strings = {"2", "/jobs", " ;token=1?%2F#"})
  void cleanUpSparesAClusterWithALongerId(String suffix) throws Exception {
    FlinkProcess own = elect();
    own.counter(job).setCount(5);
    configuration.set(HighAvailabilityOptions.HA_CLUSTER_ID, clusterId + suffix);
    FlinkProcess other = elect();
    other.counter(job).setCount(7);

    own.election.close();
    own.services.cleanupAllData();

    assertEquals(List.of(), client.kv().list(prefix));
    assertEquals(7, other.counter(job).get());
  }

  @ParameterizedTest
  @ValueSource(strings = {"text", "{}", "{\"file\":\"../other\",\"bytes\":1}"})
  void damagedCheckpointKeyStopsTheRecovery(String value) throws Exception {
    String key = prefix + "jobs/" + job + "/checkpoints/1";
    client.kv().put(key, value);
    FlinkProcess process = elect();

    assertTrue(
        assertThrows(IOException.class, () -> checkpointIds(process)).getMessage().contains(key));
  }

  @Test
  void unknownOptionIsNamedWithoutItsValue() {
    configuration.setString(OPTION + "token", "secret");

    String message = assertThrows(IllegalArgumentException.class, this::start).getMessage();

    assertTrue(message.contains(OPTION + "token") && !message.contains("secret"), message);
  }

  private FlinkProcess start() throws Exception {
    FlinkProcess process = new FlinkProcess(configuration.clone());
    processes.add(process);
    return process;
  }

  private FlinkProcess elect() throws Exception {
    FlinkProcess process = start();
    assertNotNull(process.grants.poll(2, TimeUnit.MINUTES), process.errors::toString);
    return process;
  }

  private void add(CompletedCheckpointStore store, long id) throws Exception {
    CheckpointProperties properties =
        CheckpointProperties.forCheckpoint(
            CheckpointRetentionPolicy.NEVER_RETAIN_AFTER_TERMINATION);
    CompletedCheckpointStorageLocation location =
        new NonPersistentMetadataCheckpointStorageLocation(1_000)
            .createMetadataOutputStream()
            .closeAndFinalizeCheckpoint();
    store.addCheckpointAndSubsumeOldestOne(
        new CompletedCheckpoint(job, id, 0, 0, Map.of(), null, properties, location, null),
        new CheckpointsCleaner(),
        () -> {});
  }

  private List<Long> checkpointIds(FlinkProcess process) throws Exception {
    return process.checkpoints(job).getAllCheckpoints().stream()
        .map(CompletedCheckpoint::getCheckpointID)
        .toList();
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.walk(storage)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private static ApplicationStore applications(FlinkProcess process) throws Exception {
    ApplicationStore store = process.services.getApplicationStore();
    store.start();
    return store;
  }

  private static Object field(Class<?> type, String name, Object owner) throws Exception {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  private static void assertRefused(Executable write) {
    String error = assertThrows(Exception.class, write).toString();
    assertTrue(error.contains("flink.internal.client.GrantLostException: stale-token"), error);
  }

  private record Application(ApplicationID getApplicationId, String getName)
      implements ApplicationStoreEntry {
    @Override
    public AbstractApplication getApplication(
        PermanentBlobService blobs, Collection<JobInfo> jobs, Collection<JobInfo> endedJobs) {
      throw new AssertionError("a store does not run applications");
    }
  }
}
