package io.lockstep.system.clients.shards;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.ShardGroup;
import io.lockstep.client.ShardGroupHealth;
import io.lockstep.client.ShardGroupStatus.Assignment;
import io.lockstep.system.clients.cli.CliRun;
import io.lockstep.system.harness.Program;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A group of eight shards whose workers write a {@link WorkLog}. The shell workers are processes,
 * and the Java workers are threads of this one.
 */
public final class WorkerGroup implements AutoCloseable {
  public static final int COUNT = 8;

  /** No lease ends by itself, however slow the machine is. */
  private static final Duration TTL = Duration.ofHours(1);

  public final String name;
  private final String endpoint;
  private final Path folder;
  private final Lockstep lockstep;
  private final List<WorkerProcess> processes = new ArrayList<>();

  public WorkerGroup(String endpoint, Path folder) {
    // The name sorts before those of other tests, because lockstep status names only ten groups.
    this.name = "0-" + folder.getFileName();
    this.endpoint = endpoint;
    this.folder = folder;
    this.lockstep = Lockstep.builder().endpoints(endpoint).timeout(Duration.ofMinutes(1)).build();
  }

  /** Starts {@code lockstep shard} without a count, so the group must exist. */
  public WorkerProcess startShell(String worker, String... options) throws IOException {
    List<String> words = new ArrayList<>(List.of(options));
    if (words.stream().noneMatch(word -> word.startsWith("--ttl"))) {
      words.add("--ttl=" + TTL.toSeconds() + "s");
    }
    return start(worker, WorkerProcess.shell(WorkerProcess.LAUNCHER, name, worker, words));
  }

  /** Starts {@code lockstep shard} of an unpacked release. */
  public WorkerProcess startReleased(String worker, Path home) throws IOException {
    // This folder cannot be created, so the release takes no time to make a class cache.
    Path launcher = home.resolve("bin/lockstep");
    List<String> command = new ArrayList<>(List.of("LOCKSTEP_CACHE=" + launcher.resolve("cache")));
    List<String> options = List.of("--count=" + COUNT, "--ttl=" + TTL.toSeconds() + "s");
    command.addAll(WorkerProcess.shell(launcher, name, worker, options));
    return start(worker, command);
  }

  private WorkerProcess start(String worker, List<String> command) throws IOException {
    processes.add(new WorkerProcess(worker, command, endpoint, folder));
    return processes.getLast();
  }

  /** Starts a Java worker, and waits until it has joined. An interrupt lets it leave. */
  public Thread startJava(String worker, UnaryOperator<ShardGroup> settings) {
    ShardGroup group = settings.apply(lockstep.shards(name, COUNT).worker(worker).ttl(TTL));
    Thread thread = Thread.ofPlatform().daemon().start(() -> work(group, worker));
    awaitJoin(worker);
    return thread;
  }

  private void work(ShardGroup group, String worker) {
    try (OutputStream log = new FileOutputStream(folder + "/" + worker + ".work", true)) {
      group.run(shard -> JavaWorkerMain.work(lockstep, shard, folder, log));
    } catch (InterruptedException left) {
      Thread.currentThread().interrupt();
    } catch (LockstepException e) {
      assertEquals("closed", e.code(), e::getMessage);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Makes the tasks of a worker, or of the shard with this number, fail from now on. */
  public Path makeFail(String workerOrShard) throws IOException {
    return Files.createFile(folder.resolve(workerOrShard + ".fails"));
  }

  public ShardGroup client() {
    return lockstep.shards(name);
  }

  public CliRun run(String... arguments) {
    return CliRun.of(endpoint, arguments);
  }

  /** Reads the log, and checks that no shard has had two owners or a falling token. */
  WorkLog log() throws IOException {
    WorkLog log = WorkLog.read(folder);
    assertEquals(List.of(), log.violations());
    return log;
  }

  public void awaitJoin(String worker) {
    await(worker + " joins", h -> h.workers().stream().anyMatch(w -> w.name().equals(worker)));
  }

  /** Waits until the workers own so many shards each, and work on them. */
  public ShardGroupHealth awaitWork(Map<String, Integer> shares) {
    return await(
        "work in the shares " + shares,
        health ->
            health.summary().group().moving() == 0
                && shares.equals(
                    health.status().shards().stream()
                        .collect(
                            Collectors.toMap(s -> s.worker().orElse(""), _ -> 1, Integer::sum)))
                && health.status().shards().stream().allMatch(this::isWorkedOn));
  }

  boolean isWorkedOn(Assignment shard) {
    try {
      WorkLog.Step step = log().lastSteps().get(shard.number());
      return step != null && step.token() == shard.token() && step.kind().equals("work");
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  public ShardGroupHealth await(String expectation, Predicate<ShardGroupHealth> condition) {
    AtomicReference<ShardGroupHealth> last = new AtomicReference<>();
    Program.until(
        expectation,
        () -> {
          try {
            last.set(client().health());
          } catch (LockstepException e) {
            assertEquals("group-not-found", e.code());
            return false;
          }
          return condition.test(last.get());
        });
    return last.get();
  }

  @Override
  public void close() {
    processes.forEach(WorkerProcess::close);
    lockstep.close();
  }
}
