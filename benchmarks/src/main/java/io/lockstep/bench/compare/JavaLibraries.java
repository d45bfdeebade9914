package io.lockstep.bench.compare;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.client.JavaLibrary;
import io.lockstep.bench.cluster.Certificates;
import io.lockstep.bench.cluster.Checks;
import io.lockstep.bench.load.BlockingWork;
import io.lockstep.bench.load.LoadThreads;
import io.lockstep.bench.load.Measurement;
import io.lockstep.client.Lockstep;
import io.lockstep.client.Watch;
import io.lockstep.client.WatchEvent;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The program of a {@link LibraryProcess} for a {@link JavaLibrary.Kind}, or for a bare stream. */
public final class JavaLibraries {
  /** Names the library that reads a watch with the JDK alone. */
  private static final String BARE = "bare-java";

  private static final String CERTIFICATE_PROPERTY = "bench.certificate";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final String library;
  private final List<Integer> ports;
  private final List<JavaLibrary> clients = new ArrayList<>();

  /** The work of the last turn. Its clients and threads stay until a turn has another work. */
  private List<String> work = List.of();

  private @Nullable LoadThreads threads;
  private @Nullable Lockstep watching;

  private JavaLibraries(String library, List<Integer> ports) {
    this.library = library;
    this.ports = ports;
  }

  /**
   * The command that starts this program.
   *
   * @param home the checkout or release whose client replaces the benchmark's own; null for none
   * @param certificates null without TLS
   */
  public static List<String> program(@Nullable Path home, @Nullable Certificates certificates)
      throws IOException {
    List<String> classPath = new ArrayList<>();
    if (home != null) {
      classPath.add(jar(home, "clients/java/target", "lockstep-client"));
      classPath.add(jar(home, "parsers/target", "lockstep-parsers"));
    }
    classPath.add(System.getProperty("java.class.path"));
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        "-Dslf4j.internal.verbosity=ERROR",
        "-D" + CERTIFICATE_PROPERTY + "=" + (certificates == null ? "" : certificates.ofClients()),
        "-cp",
        String.join(File.pathSeparator, classPath),
        JavaLibraries.class.getName());
  }

  private static String jar(Path home, String folderInCheckout, String artifact)
      throws IOException {
    Path inRelease = home.resolve("lib/cli");
    Path folder = Files.isDirectory(inRelease) ? inRelease : home.resolve(folderInCheckout);
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> file.toString().matches(".*/" + artifact + "-[0-9.]+(-SNAPSHOT)?\\.jar"))
          .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
          .orElseThrow(() -> new IOException(folder + " has no jar of " + artifact))
          .toString();
    }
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
      List<String> words = List.of(line.split(" ", -1));
      List<String> next = words.subList(1, words.size());
      if (!next.equals(work)) {
        disconnect();
        work = next;
      }
      System.out.println(turn(Duration.ofSeconds(Long.parseLong(words.getFirst()))));
    }
    disconnect();
  }

  private String turn(Duration time) throws Exception {
    return switch (work.getFirst()) {
      case "disconnect" -> "";
      case "watch" ->
          watches(Long.parseLong(work.get(1)), size(2), System.nanoTime() + time.toNanos());
      default -> load(time);
    };
  }

  private int size(int word) {
    return Integer.parseInt(work.get(word));
  }

  private String load(Duration time) {
    if (threads == null) {
      threads = createThreads();
    }
    Measurement result = threads.run(time);
    StringBuilder line = new StringBuilder();
    for (var each : result.latencies().recordedValues()) {
      line.repeat(
          " " + each.getValueIteratedTo(), Math.toIntExact(each.getCountAtValueIteratedTo()));
    }
    if (result.failures() > 0) {
      System.err.println(result.failures() + " calls failed. The last: " + threads.lastFailure());
    }
    return line.repeat(" " + LibraryProcess.FAILED, Math.toIntExact(result.failures())).toString();
  }

  private LoadThreads createThreads() {
    String kind = work.getFirst();
    JavaLibrary first = connect();
    IntFunction<BlockingWork> operation =
        switch (kind) {
          case "lock" -> thread -> first.cycles().of("lock-" + thread % size(2));
          case "clients" ->
              thread -> (thread == 0 ? first : connect()).cycles().of("lock-" + thread);
          case "virtual" -> thread -> putsAndGetsInTurn(first, thread);
          default -> throw new IllegalArgumentException("unknown work: " + work);
        };
    return new LoadThreads(
        (kind.equals("virtual") ? Thread.ofVirtual() : Thread.ofPlatform()).factory(),
        IntStream.range(0, size(1)).mapToObj(operation).toList());
  }

  /**
   * Half of the threads begin with a put, so that both kinds of calls are under way at all times.
   */
  private static BlockingWork putsAndGetsInTurn(JavaLibrary client, int thread) {
    int key = thread % ClusterClient.KEYS;
    List<BlockingWork> calls = List.of(client.puts().apply(key), client.gets().apply(key));
    int[] count = {thread};
    return () -> calls.get(count[0]++ % calls.size()).run();
  }

  private JavaLibrary connect() {
    String certificate = System.getProperty(CERTIFICATE_PROPERTY, "");
    clients.add(
        JavaLibrary.Kind.valueOf(library)
            .connect(ports, certificate.isEmpty() ? null : Path.of(certificate)));
    return clients.getLast();
  }

  private void disconnect() {
    if (threads != null) {
      threads.close();
      threads = null;
    }
    // ZooKeeper's client takes a tenth of a second to close, so the clients close side by side.
    try (ExecutorService closing = Executors.newVirtualThreadPerTaskExecutor()) {
      clients.forEach(client -> closing.execute(client::close));
    }
    clients.clear();
    if (watching != null) {
      watching.close();
      watching = null;
    }
  }

  private String watches(long first, int count, long end) throws Exception {
    String node = "http://127.0.0.1:" + ports.getFirst();
    if (library.equals(BARE)) {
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
