package io.lockstep.system.clients.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.attribute.PosixFilePermissions.fromString;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lockstep.client.Lockstep;
import io.lockstep.client.Step;
import io.lockstep.client.Transaction;
import io.lockstep.raft.peer.Ports;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs nginx from {@code register} and {@code kv sync}, with the script of the manual. A second
 * sync follows two settings, which each transaction changes together.
 */
@InGroup(Group.CLIENT_FAULTS)
class NginxIT {
  private static final Path PAGE = Job.HOME.resolve("docs/how-to/register-services.md");
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** Comes first on the PATH of the syncs, and records the files of each start and reload. */
  private static final String NGINX =
      """
      #!/bin/sh
      test -e api.servers && test -e site.conf || exit 1
      echo $(cat api.servers site.conf) >> loads
      PATH=${PATH#*:} exec nginx -p "$PWD" -c nginx.conf -e stderr "$@"
      """;

  private static final String UPDATE_SITE =
      "cat site/* > site.next && mv site.next site.conf && echo >> reloads && nginx -s reload";

  private static final Pattern WHOLE_LOAD =
      Pattern.compile("(server [0-9.:]+; )+set \\$a (\\w+); set \\$b \\2;");

  @TempDir private Path folder;
  private final List<AutoCloseable> running = new ArrayList<>();
  private final int port = Ports.free();
  private String endpoints = "";

  private static final class Backend implements AutoCloseable {
    final HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    final String address = "127.0.0.1:" + server.getAddress().getPort();
    volatile boolean healthy = true;

    Backend() throws IOException {
      server.createContext("/", this::respond);
      server.start();
    }

    private void respond(HttpExchange exchange) throws IOException {
      boolean fails = !healthy && exchange.getRequestURI().getPath().equals("/health");
      exchange.sendResponseHeaders(fails ? 500 : 200, address.length());
      exchange.getResponseBody().write(address.getBytes(UTF_8));
      exchange.close();
    }

    @Override
    public void close() {
      server.stop(0);
    }
  }

  @AfterEach
  void stopAll() throws Exception {
    for (AutoCloseable each : running.reversed()) {
      each.close();
    }
  }

  @Test
  void nginxLoadsOnlyWholeRevisionsThroughAFailedCheckAFailoverAndARestore() throws Exception {
    Tools.require("nginx", "nginx-light");
    LocalCluster cluster = keep(LocalCluster.started(3, directory("old")));
    TestNodeProcess restored = keep(LocalCluster.of(1, directory("new"))).nodes.getFirst();
    endpoints =
        Stream.concat(cluster.nodes.stream(), Stream.of(restored))
            .map(node -> node.uri("").toString())
            .collect(joining(","));
    Lockstep client =
        keep(Lockstep.builder().endpoints(List.of(endpoints)).timeout(TIMEOUT).build());
    Backend first = keep(new Backend());
    Backend second = keep(new Backend());
    Job firstAgent = register(first);
    register(second);
    client.kv().txn(settings("saved"));
    client.kv().put("single", "value");
    Job watch = start("exec lockstep watch single --initial --exec 'echo \"got $(cat).\"'");
    List<Job> syncs = startSyncs();
    Job nginx = start("exec nginx");
    running.add(() -> stop(nginx));
    awaitBackends(first, second);

    watch.awaitOutput("got value.");
    second.healthy = false;
    awaitBackends(first);
    String backup = folder.resolve("backup").toString();
    CliRun.of(endpoints, "backup", "save", backup).ok();
    assertFewReloadsForAThousandChanges(client);

    cluster.leader().kill9();
    second.healthy = true;
    client.kv().txn(settings("failover"));
    awaitSettings("failover");
    awaitBackends(first, second);

    for (TestNodeProcess node : cluster.nodes) {
      node.kill9();
    }
    syncs.getFirst().awaitOutput("stays as it is until");
    awaitSettings("failover");
    Launcher.run(0, "restore", backup, "--id=n1", "--data=" + restored.data);
    restored.start().awaitReady(TIMEOUT);
    awaitSettings("saved");
    firstAgent.signal("TERM");
    firstAgent.ok();
    awaitBackends(second); // The backup lacks its key.

    watch.awaitOutput("skipped the event 'reset'");
    assertFalse(watch.output().contains("got ."), watch.output());
    for (String load : Files.readAllLines(folder.resolve("loads"))) {
      assertTrue(WHOLE_LOAD.matcher(load).matches(), load);
    }
    assertFalse(nginx.output().contains("[emerg]"), nginx.output());
  }

  @Test
  void scriptWarnsOfBadAddressesAndKeepsTheListThatNginxAccepts() throws Exception {
    Tools.require("nginx", "nginx-light");
    writeFiles();
    Files.createFile(folder.resolve("site.conf"));
    Path values = directory("api");
    Files.writeString(values.resolve("four"), "10.0.0.7:80");
    Files.writeString(values.resolve("six"), "[fd00::7]:80\n");
    Files.writeString(values.resolve("port"), "10.0.0.8:80800");
    Files.writeString(values.resolve("text"), "10.0.0.9:80; return 200");
    String servers = "server 10.0.0.7:80;\nserver [fd00::7]:80;\n";

    Job update = start("LC_ALL=C ./update-api");
    update.awaitStatus(); // No nginx runs, so the reload fails.
    assertEquals(servers, Files.readString(folder.resolve("api.servers")));
    assertTrue(update.output().contains("api/port has no address"), update.output());
    assertTrue(update.output().contains("api/text has no address"), update.output());

    Files.writeString(values.resolve("refused"), "[:::]:80");
    assertEquals(1, start("./update-api").awaitStatus());
    assertEquals(servers, Files.readString(folder.resolve("api.servers")));
  }

  /** A machine that needs more than three seconds for the changes may reload once in each. */
  private void assertFewReloadsForAThousandChanges(Lockstep client) throws IOException {
    long before = Files.size(folder.resolve("reloads"));
    long start = System.nanoTime();
    for (int revision = 1; revision <= 20; revision++) {
      List<Step> puts = new ArrayList<>(settings("v" + revision).thenSteps());
      while (puts.size() < 50) {
        puts.add(Step.put("site/blank" + puts.size(), " ".repeat(revision)));
      }
      client.kv().txn(Transaction.of(puts.toArray(Step[]::new)));
    }
    awaitSettings("v20");
    long reloads = Files.size(folder.resolve("reloads")) - before;
    Duration time = Duration.ofNanos(System.nanoTime() - start);
    System.out.println(reloads + " reloads in " + time);
    assertTrue(reloads <= Math.max(3, time.toSeconds()), reloads + " reloads in " + time);
  }

  private String configuration() throws Exception {
    return """
    daemon off;
    pid nginx.pid;
    events {}
    http {
      access_log off;
      client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp;
      uwsgi_temp_path temp; scgi_temp_path temp;
      %s
      server {
        listen 127.0.0.1:%d;
        keepalive_timeout 0;
        include site.conf;
        location / { proxy_pass http://api; }
        location /settings { return 200 "$a $b"; }
      }
    }
    """
        .formatted(block("up"), port);
  }

  private void writeFiles() throws Exception {
    Files.writeString(folder.resolve("nginx.conf"), configuration());
    writeScript(directory("bin").resolve("nginx"), NGINX);
    writeScript(folder.resolve("update-api"), block("#!"));
  }

  private List<Job> startSyncs() throws Exception {
    writeFiles();
    // Until nginx runs, the reloads fail.
    Job api = start("exec lockstep kv sync services/api/ --to api --exec ./update-api");
    Job site = start("exec lockstep kv sync site/ --to site --exec '" + UPDATE_SITE + "'");
    api.awaitOutput("the command failed");
    site.awaitOutput("the command failed");
    return List.of(api, site);
  }

  private Job register(Backend backend) throws Exception {
    String command =
        "exec lockstep register services/api/ADDRESS ADDRESS --ttl 10s --check-interval 200ms"
            + " --check 'curl -sf --noproxy 127.0.0.1 http://ADDRESS/health'";
    return start(command.replace("ADDRESS", backend.address));
  }

  private static Transaction settings(String value) {
    return Transaction.of(
        Step.put("site/a", "set $a " + value + ";\n"),
        Step.put("site/b", "set $b " + value + ";\n"));
  }

  private void awaitSettings(String value) {
    Job.until("the settings " + value, () -> get("/settings").equals(value + " " + value));
  }

  private void awaitBackends(Backend... backends) {
    Set<String> expected = Stream.of(backends).map(backend -> backend.address).collect(toSet());
    Job.until(
        "the backends " + expected,
        () -> Stream.generate(() -> get("/")).limit(6).collect(toSet()).equals(expected));
  }

  private String get(String path) {
    return Http.get(URI.create("http://127.0.0.1:" + port + path), TIMEOUT).body();
  }

  private Job start(String command) throws Exception {
    String script = "cd \"$1\"; PATH=$1/bin:$PATH; " + command;
    return keep(Job.shell(folder, endpoints, script, folder.toString()));
  }

  /** After SIGKILL its workers would stay. */
  private static void stop(Job nginx) throws Exception {
    nginx.client().destroy();
    assertEquals(0, nginx.awaitStatus(), nginx.output());
  }

  /** The block of the page that begins with this text. */
  private static String block(String start) throws IOException {
    Matcher block =
        Pattern.compile("(?s)```\\w+\n(" + start + ".*?)```").matcher(Files.readString(PAGE));
    assertTrue(block.find(), start);
    return block.group(1);
  }

  private static void writeScript(Path file, String text) throws IOException {
    Files.setPosixFilePermissions(Files.writeString(file, text), fromString("rwx------"));
  }

  private Path directory(String name) throws IOException {
    return Files.createDirectory(folder.resolve(name));
  }

  private <T extends AutoCloseable> T keep(T resource) {
    running.add(resource);
    return resource;
  }
}
