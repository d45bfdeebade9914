package io.lockstep.bench.sweep;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.bench.client.LockLibrary;
import io.lockstep.bench.compare.LibraryProcess;
import io.lockstep.bench.load.BlockingWork;
import io.lockstep.client.Lockstep;
import io.lockstep.client.Watch;
import io.lockstep.client.WatchEvent;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The program of a {@link LibraryProcess} for Lockstep's Java client, Curator, or a bare stream.
 */
public final class JavaLibraries {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final String library;
  private final List<Integer> ports;
  private @Nullable LockLibrary locks;
  private @Nullable Lockstep watching;

  private JavaLibraries(String library, List<Integer> ports) {
    this.library = library;
    this.ports = ports;
  }

  public static void main(String[] arguments) {
    List<Integer> ports = Stream.of(arguments[1].split(",", -1)).map(Integer::valueOf).toList();
    try {
      new JavaLibraries(arguments[0], ports).serve();
    } catch (Exception failed) {
      System.err.println(failed);
      System.exit(1);
    }
    System.exit(0);
  }

  private void serve() throws Exception {
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split(" ", -1);
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.parseLong(words[0]));
      int count = Integer.parseInt(words[3]);
      System.out.println(
          words[1].equals("watch")
              ? watches(Long.parseLong(words[2]), count, end)
              : cycles(Integer.parseInt(words[2]), count, end));
    }
    if (locks != null) {
      locks.close();
    }
    if (watching != null) {
      watching.close();
    }
  }

  private String cycles(int threads, int names, long end) throws Exception {
    if (locks == null) {
      locks = library.equals("curator") ? LockLibrary.curator(ports) : LockLibrary.lockstep(ports);
    }
    List<Callable<String>> turns = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      BlockingWork cycle = locks.cycles().of("lock-" + i % names);
      turns.add(() -> repeat(cycle, end));
    }
    StringBuilder latencies = new StringBuilder();
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      for (var turn : pool.invokeAll(turns)) {
        latencies.append(turn.get());
      }
    }
    return latencies.toString();
  }

  private String watches(long first, int count, long end) throws Exception {
    String node = "http://127.0.0.1:" + ports.getFirst();
    if (library.equals("bare-java")) {
      return repeat(() -> readStream(node, first, count), end);
    }
    Lockstep client = Objects.requireNonNullElseGet(watching, () -> Lockstep.connect(node));
    watching = client;
    return repeat(() -> readWatch(client, first, count), end);
  }

  private static void readWatch(Lockstep client, long first, int count)
      throws InterruptedException {
    try (Watch watch = client.watch(Checks.PUBLISHED).from(first).open()) {
      for (long next = first; next < first + count; next++) {
        Checks.require("revision", ((WatchEvent.Changes) watch.take()).revision(), next);
      }
    }
  }

  private static void readStream(String node, long first, int count) throws IOException {
    URI watch = URI.create(node + "/v1/watch/" + Checks.PUBLISHED + "?from=" + first);
    HttpURLConnection connection = (HttpURLConnection) watch.toURL().openConnection();
    connection.setRequestProperty("Accept", "application/x-ndjson");
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))) {
      long next = first;
      while (next < first + count) {
        JsonNode frame = JSON.readTree(lines.readLine());
        if (frame.has("events")) {
          Checks.require("revision", frame.path("revision").asLong(), next++);
        }
      }
      connection.disconnect();
    }
  }

  /** Returns the latencies, each after a space. */
  private static String repeat(BlockingWork operation, long end) throws Exception {
    StringBuilder latencies = new StringBuilder();
    for (long begin = System.nanoTime(); begin < end; begin = System.nanoTime()) {
      operation.run();
      latencies.append(' ').append((System.nanoTime() - begin) / 1_000);
    }
    return latencies.toString();
  }
}
