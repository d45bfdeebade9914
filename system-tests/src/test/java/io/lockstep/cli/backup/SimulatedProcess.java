package io.lockstep.cli.backup;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.backup.SimulatedMachine.Fault;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.Invocation;
import io.lockstep.cli.common.Output;
import io.lockstep.client.ApiResponse;
import io.lockstep.client.ApiStream;
import io.lockstep.client.ClientSettings;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import picocli.CommandLine;

/** One run of the real {@code backup run}, with a simulated host and connection. */
final class SimulatedProcess implements BackupHost {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  /** Whether the client refuses the cluster as a replaced one. */
  boolean refusesCluster;

  /** The error with which the command has ended. */
  CommandException error;

  private final SimulatedClock clock;
  private final SimulatedCluster cluster;
  private final SimulatedMachine machine;
  private final Lockstep client;
  private final Thread thread;
  private boolean alive = true;
  private Throwable crash;

  SimulatedProcess(
      SimulatedClock clock, SimulatedCluster cluster, SimulatedMachine machine, String options) {
    this.clock = clock;
    this.cluster = cluster;
    this.machine = machine;
    HttpApi api =
        proxy(
            HttpApi.class,
            (_, method, arguments) ->
                switch (method.getName()) {
                  case "call" -> call(arguments[0]);
                  case "open" -> new Download();
                  case "settings" -> proxy(ClientSettings.class, (_, _, _) -> MINUTE);
                  default -> throw new UnsupportedOperationException(method.getName());
                });
    client = proxy(Lockstep.class, (_, _, _) -> api);
    BackupRunCommand command = new BackupRunCommand();
    new CommandLine(command)
        .registerConverter(Duration.class, Durations::parse)
        .parseArgs((options + " --to=unset").split(" "));
    command.to = machine.folder.toString();
    command.words = List.of("upload");
    thread = Thread.ofVirtual().unstarted(() -> run(command));
    clock.start(thread);
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private ApiResponse call(Object request) throws ReflectiveOperationException {
    if (refusesCluster) {
      throw SimulatedCluster.problem(0, "unreachable");
    }
    Json answer =
        cluster.answer(field(request, "target").toString(), (byte[]) field(request, "body"));
    return proxy(
        ApiResponse.class,
        (_, method, _) -> method.getName().equals("json") ? answer : Optional.of(cluster.id()));
  }

  /** The public interface of a request has only setters. */
  private static Object field(Object request, String name) throws ReflectiveOperationException {
    Field field = request.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(request);
  }

  private void run(BackupRunCommand command) {
    Invocation streams =
        new Invocation(
            Map.of(), InputStream.nullInputStream(), machine.output, machine.output, false, false);
    try {
      BackupScheduler scheduler =
          new BackupScheduler(this, command.plan(), command.target(), new Output(streams, false));
      if (command.once) {
        scheduler.runOnce();
      } else {
        scheduler.runUntilStopped();
      }
    } catch (InterruptedException endOfTheTest) {
      return;
    } catch (CommandException e) {
      error = e;
    } catch (RuntimeException | Error e) {
      crash = e;
    }
    alive = false;
    clock.leave();
  }

  boolean isAlive() {
    return alive;
  }

  /** Like SIGKILL: the scheduler cleans nothing up. */
  void kill() {
    alive = false;
  }

  /** Ends the thread, and throws if the scheduler has crashed or broken a rule. */
  void finish() throws InterruptedException {
    thread.interrupt();
    thread.join();
    if (crash != null) {
      throw new AssertionError(crash);
    }
  }

  @Override
  public Lockstep client() {
    return client;
  }

  @Override
  public void reconnect() {
    refusesCluster = false;
  }

  @Override
  public long nanos() {
    return clock.millis() * 1_000_000;
  }

  @Override
  public Instant now() {
    return Instant.ofEpochMilli(clock.millis());
  }

  @Override
  public void pause(Duration duration) throws InterruptedException {
    clock.pass(duration);
    if (!alive) {
      clock.leave();
      new Semaphore(0).acquire();
    }
  }

  @Override
  public boolean isStopped() {
    return false;
  }

  @Override
  public void repeat(Duration interval, BooleanSupplier task) {
    clock.after(
        interval,
        () -> {
          if (alive && task.getAsBoolean()) {
            repeat(interval, task);
          }
        });
  }

  @Override
  public Space spaceOf(Path directory) {
    return new Space(machine.freeBytes(), SimulatedMachine.DISK_BYTES);
  }

  @Override
  public boolean hasNodeOnDiskOf(Path directory) {
    return machine.hasNode;
  }

  @Override
  public Upload start(String script, String file) throws IOException {
    if (machine.fault == Fault.JAVA_UPDATED) {
      throw new IOException("Cannot run program: error=0, Failed to exec spawn helper");
    }
    alive &= machine.fault != Fault.DIES_IN_UPLOAD;
    return new Command(Path.of(file));
  }

  /** A command that hangs does so for ever, also after a repair. */
  private final class Command implements Upload {
    private final Path file;
    private final Fault fault = machine.fault;
    private final long start = nanos();
    private int status = 3;

    Command(Path file) {
      this.file = file;
    }

    @Override
    public boolean awaitEnd() throws InterruptedException {
      pause(since(start).compareTo(MINUTE) < 0 ? SECOND : MINUTE);
      if (fault == Fault.UPLOAD_HANGS || since(start).compareTo(machine.uploadTime) < 0) {
        return false;
      }
      if (fault != Fault.UPLOAD_FAILS
          && (machine.uploadMoves ? file.toFile().delete() : Files.exists(file))) {
        machine.uploaded.add(file);
        status = 0;
      }
      return true;
    }

    @Override
    public int exitStatus() {
      return status;
    }

    @Override
    public void stop() {}
  }

  private final class Download implements ApiStream {
    private final String id = cluster.id();
    private byte[] unread;

    Download() throws IOException, InterruptedException {
      unread = cluster.backup();
      alive &= machine.fault != Fault.DIES_IN_DOWNLOAD;
      pause(SECOND);
      while (machine.fault == Fault.DOWNLOAD_HANGS) {
        pause(MINUTE.multipliedBy(5));
      }
    }

    @Override
    public Optional<String> header(String name) {
      return name.equals(BackupClaims.CLUSTER_HEADER) ? Optional.of(id) : Optional.empty();
    }

    @Override
    public String endpoint() {
      return "n1.example:8400";
    }

    @Override
    public byte[] read(Duration silence) {
      byte[] bytes = unread;
      unread = null;
      assertTrue(
          bytes != null
              || !machine.hasNode
              || machine.freeBytes() >= SimulatedMachine.RESERVE_BYTES,
          "a backup has taken the room of the node");
      return bytes;
    }

    @Override
    public byte[] readLine(Duration silence) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }
}
