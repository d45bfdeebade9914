package io.lockstep.system.etcd;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A client that inserts rows into one PostgreSQL server, and records the acknowledged ones. */
final class RowWriter implements AutoCloseable {
  private static final long PAUSE_MILLIS = 20;
  static final String TIMELINE = "substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8)";

  private final PatroniNode server;
  private final AtomicLong numbers;
  private final Queue<Row> acknowledged;
  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
  private final ScheduledFuture<?> writing;
  private volatile @Nullable Process psql;
  private BufferedWriter to;
  private BufferedReader from;

  /**
   * An acknowledged row.
   *
   * @param timeline the server's timeline at the insert; each promotion begins a new one
   * @param begin the time before the insert was sent
   * @param end the time after the response arrived
   */
  record Row(long number, String server, String timeline, long begin, long end) {}

  /** Starts writing. All writers share the numbers and the list of rows. */
  RowWriter(PatroniNode server, AtomicLong numbers, Queue<Row> acknowledged) {
    this.server = server;
    this.numbers = numbers;
    this.acknowledged = acknowledged;
    writing = clock.scheduleWithFixedDelay(this::next, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Runs SQL on a server, which must succeed. Returns the output lines. */
  static List<String> ask(PatroniNode server, String sql) throws IOException, InterruptedException {
    List<String> answer = tryAsking(server, sql);
    if (answer == null) {
      throw new AssertionError(server.name + " refused " + sql);
    }
    return answer;
  }

  /** Runs SQL on a server. Returns null if that fails. */
  static @Nullable List<String> tryAsking(PatroniNode server, String sql)
      throws IOException, InterruptedException {
    Process asked = psql(server, "-v", "ON_ERROR_STOP=1", "-c", sql);
    asked.getOutputStream().close();
    String text = new String(asked.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return asked.waitFor() == 0 ? text.lines().toList() : null;
  }

  private static Process psql(PatroniNode server, String... more) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("psql", "-X", "-q", "-A", "-t", "-h", "127.0.0.1", "-U", "postgres");
    builder.command().addAll(List.of("-p", Integer.toString(server.port)));
    builder.command().addAll(List.of(more));
    builder.environment().putAll(Map.of("PGCONNECT_TIMEOUT", "2", "PGDATABASE", "postgres"));
    builder.redirectError(ProcessBuilder.Redirect.DISCARD);
    return builder.start();
  }

  private void next() {
    try {
      Process running = psql;
      if (running == null || !running.isAlive()) {
        running = psql(server);
        psql = running;
        to = running.outputWriter(StandardCharsets.UTF_8);
        from = running.inputReader(StandardCharsets.UTF_8);
      }
      if (!clock.isShutdown()) {
        insert(numbers.incrementAndGet());
      }
    } catch (IOException gone) {
      // The outcome is unknown, so the row counts as not acknowledged. The next insert opens a new
      // connection.
      end();
    }
  }

  private void insert(long number) throws IOException {
    long begin = System.nanoTime();
    to.write("INSERT INTO rows SELECT " + number + ", " + TIMELINE + " RETURNING line;\n");
    to.write("\\echo done :ERROR\n");
    to.flush();
    String timeline = "";
    for (String line = from.readLine(); ; line = from.readLine()) {
      if (line == null) {
        throw new IOException("the connection is gone");
      }
      if (line.startsWith("done ")) {
        if (line.equals("done false") && !timeline.isEmpty()) {
          acknowledged.add(new Row(number, server.name, timeline, begin, System.nanoTime()));
        }
        return;
      }
      timeline = line;
    }
  }

  private void end() {
    Process running = psql;
    if (running != null) {
      running.destroyForcibly();
    }
  }

  /** Stops writing, and closes the connection. */
  @Override
  public void close() {
    if (writing.state() == Future.State.FAILED) {
      throw new IllegalStateException("nothing was written any more", writing.exceptionNow());
    }
    clock.shutdown();
    end();
    clock.close();
    end();
  }
}
