package io.lockstep.system.clients.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.client.Lockstep;
import io.lockstep.example.Billing;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.ds.PGSimpleDataSource;

/** Kills and pauses a replica of the example before each step of its transaction. */
@ExtendWith(LockstepExtension.class)
@InGroup(Group.CLIENT_FAULTS)
class BillingIT {
  private static final Duration TTL = Duration.ofSeconds(4);
  private static final List<String> STEPS =
      List.of("SET", "UPDATE job_fence", "INTO billed", "INTO invoices", "commit", "close");

  /** PostgreSQL refuses to run as root. */
  private static final String SERVER =
      """
      bin=$(printf '%s\\n' /usr/lib/postgresql/*/bin | tail -n 1) user=()
      ((EUID != 0)) || user=(--reuid nobody --regid nogroup --clear-groups)
      chmod 777 .
      setpriv "${user[@]}" "$bin/initdb" --no-sync --locale C -A trust -U test data
      exec setpriv "${user[@]}" "$bin/postgres" -D data -h 127.0.0.1 -p "$0" -k ''
      """;

  @TempDir Path folder;

  @Test
  @Timeout(900)
  void eachDayIsBilledExactlyOnce(LockstepNode node, Lockstep client) throws Exception {
    Tools.require("psql", "postgresql");
    String port = LocalCluster.freePorts(1).getFirst().toString();
    try (Program server = new Program(folder, Path.of("/bin/bash"), List.of("-ec", SERVER, port))) {
      server.awaitWhileAlive("the database", () -> server.errors().contains("ready to accept"));
      try (Connection connection = database(port).getConnection();
          Statement sql = connection.createStatement()) {
        sql.execute(Files.readString(Path.of("../examples/postgres/billing.sql")));
        sql.execute("INSERT INTO customers VALUES (1)");
        Billing other = new Billing(client, database(port), Program.BOUND);
        LocalDate day = LocalDate.EPOCH;
        other.catchUp(day);
        for (String step : STEPS) {
          for (String signal : List.of("KILL", "STOP")) {
            try (Program replica =
                startReplica(node.endpoint(), port, day.plusDays(1).toString(), step, signal)) {
              replica.awaitOutput(step);
              day = day.plusDays(3);
              other.catchUp(day);
              if (signal.equals("STOP")) {
                signal("CONT", replica.pid());
              }
              assertNotEquals(0, replica.awaitStatus());
            }
          }
        }
        day = day.plusDays(1);
        takeOverFromASilentLink(client, port, day);
        ResultSet counts = sql.executeQuery("SELECT count(*), count(DISTINCT day) FROM invoices");
        counts.next();
        assertEquals(
            List.of(day.toEpochDay() + 1, day.toEpochDay() + 1),
            List.of(counts.getLong(1), counts.getLong(2)));
      }
      server.stop().ok();
    }
  }

  /** A paused server process sends nothing and enforces no timeout, as behind a silent link. */
  private static void takeOverFromASilentLink(Lockstep client, String port, LocalDate day)
      throws Exception {
    CompletableFuture<Integer> paused = new CompletableFuture<>();
    DataSource silent =
        proxy(
            DataSource.class,
            (_, _, _) -> {
              Connection real = database(port).getConnection();
              int pid = real.unwrap(PGConnection.class).getBackendPID();
              return withFault(
                  real,
                  "UPDATE job_fence",
                  () -> {
                    signal("STOP", pid);
                    paused.complete(pid);
                  });
            });
    FutureTask<?> cutOff =
        new FutureTask<>(() ->
            assertThrows(
                IllegalStateException.class, () -> new Billing(client, silent, TTL).catchUp(day)));
    Thread.ofPlatform().daemon().start(cutOff);
    int pid = paused.get();
    try {
      new Billing(client, database(port), Program.BOUND).catchUp(day);
      cutOff.get();
    } finally {
      signal("CONT", pid);
    }
  }

  private Program startReplica(String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                BillingIT.class.getName()));
    command.addAll(List.of(arguments));
    return new Program(folder, Path.of(System.getProperty("java.home"), "bin/java"), command);
  }

  /** The replica. It sends itself a signal before a step. */
  public static void main(String[] arguments) throws Exception {
    DataSource faulty =
        proxy(
            DataSource.class,
            (_, _, _) ->
                withFault(
                    database(arguments[1]).getConnection(),
                    arguments[3],
                    () -> {
                      System.out.println(arguments[3]);
                      signal(arguments[4], ProcessHandle.current().pid());
                    }));
    new Billing(
            Lockstep.builder().environment(Map.of()).endpoints(arguments[0]).build(), faulty, TTL)
        .catchUp(LocalDate.parse(arguments[2]));
  }

  private static Connection withFault(Connection real, String step, Executable fault) {
    AtomicBoolean armed = new AtomicBoolean();
    return proxy(
        Connection.class,
        (_, method, values) -> {
          armed.compareAndSet(false, method.getName().equals("setAutoCommit"));
          if ((method.getName() + Arrays.toString(values)).contains(step)
              && armed.getAndSet(false)) {
            fault.execute();
          }
          try {
            return method.invoke(real, values);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(BillingIT.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /** An interrupt does not end this wait, so a resumed replica goes on with its transaction. */
  private static void signal(String name, long pid) throws IOException {
    new ProcessBuilder("bash", "-c", "kill -" + name + " " + pid).start().onExit().join();
  }

  private static DataSource database(String port) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl("jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=test");
    return source;
  }
}
