package io.lockstep.cli.backup;

import io.lockstep.cli.common.ShellCommand;
import io.lockstep.client.Lockstep;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The machine on which {@code backup run} runs. */
final class LocalBackupHost implements BackupHost, AutoCloseable {
  private static final long CHECK_MILLIS = 100;
  private static final long STOP_SECONDS = 5;

  private final CountDownLatch stopped = new CountDownLatch(1);
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "backup-claim"));
  private Lockstep client;

  LocalBackupHost(Lockstep client) {
    this.client = client;
  }

  /** Makes the scheduler stop its work and give up its claim. Callable from any thread. */
  void stop() {
    stopped.countDown();
  }

  @Override
  public Lockstep client() {
    return client;
  }

  @Override
  public void reconnect() {
    Lockstep old = client;
    client = old.http().settings().connect();
    old.close();
  }

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public void pause(Duration duration) throws InterruptedException {
    stopped.await(duration.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public boolean isStopped() {
    return stopped.getCount() == 0;
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // a claim that is not renewed counts as lost
  public void repeat(Duration interval, BooleanSupplier task) {
    timer.schedule(
        () -> {
          if (task.getAsBoolean()) {
            repeat(interval, task);
          }
        },
        interval.toNanos(),
        TimeUnit.NANOSECONDS);
  }

  @Override
  public Space spaceOf(Path directory) {
    File file = directory.toFile();
    return new Space(file.getUsableSpace(), file.getTotalSpace());
  }

  @Override
  public boolean hasNodeOnDiskOf(Path directory) {
    return LocalNodes.useDiskOf(directory);
  }

  @Override
  public Upload start(String script, String file) throws IOException {
    return new Child(
        ShellCommand.of(script, Map.of("LOCKSTEP_BACKUP_FILE", file))
            .inheritIO()
            .redirectInput(Redirect.from(new File("/dev/null")))
            .start());
  }

  @Override
  public void close() {
    timer.shutdownNow();
    client.close();
  }

  private record Child(Process process) implements Upload {
    @Override
    public boolean awaitEnd() throws InterruptedException {
      return process.waitFor(CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public int exitStatus() {
      return process.exitValue();
    }

    @Override
    public void stop() throws InterruptedException {
      if (!process.isAlive()) {
        return;
      }
      List<ProcessHandle> tree = new ArrayList<>(List.of(process.toHandle()));
      process.descendants().forEach(tree::add);
      tree.forEach(ProcessHandle::destroy);
      try {
        if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
          process.descendants().forEach(tree::add);
        }
      } finally {
        tree.forEach(ProcessHandle::destroyForcibly);
      }
    }
  }
}
