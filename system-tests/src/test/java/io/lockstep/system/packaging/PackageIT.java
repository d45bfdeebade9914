package io.lockstep.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.stall.Stalls;
import io.lockstep.raft.peer.Ports;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.NodeLogs;
import io.lockstep.system.harness.TestJvmOptions;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Unpacks {@code lockstep-VERSION.tar.gz}, which {@code mvn package} builds, into a folder whose
 * name has a space and an umlaut. Runs it as a user who can write neither to that folder nor to a
 * home directory.
 */
@InGroup(Group.SERVER)
class PackageIT {
  /** Its groups are the artifact, its version, and the file with its license. */
  private static final Pattern NOTICE_ENTRY =
      Pattern.compile("(?m)^[^:\\s]+:(\\S+):(\\S+)\\n  License: .+\\n  Text: (\\S+)$");

  private static final String OWN_MODULE =
      "(raft-core|statemachine-kv|service|frontend|http-api|etcd-api|zookeeper-api|ops"
          + "|lockstep-(client|cli|parsers))-\\d.*";
  private static final String JAR_SUFFIX = "(-native|-linux-\\w+)?\\.jar$";

  /** The shell creates the folder, because this JVM may run in the C locale. */
  private static final String UNPACK =
      """
      set -e
      program=$1/L$'\\xc3\\xb6'ck\\ step
      mkdir -p "$program" "$1/data"
      tar -xzf "$2" -C "$program" --strip-components 1
      chmod -R a-w "$program"
      chmod 755 "$1"
      [ "$(id -u)" != 0 ] || chown 65534 "$1/data"
      cd "$program" && find . -type f | sort
      """;

  private static final String RUN =
      """
      cd "$1/data"
      program=("$1"/L*/bin/lockstep)
      shift
      user=()
      [ "$(id -u)" != 0 ] || user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
      export LC_ALL=C HOME=/nonexistent
      unset XDG_CACHE_HOME
      exec "${user[@]}" "$program" "$@"
      """;

  @InGroup(Group.PACKAGING)
  @Test
  void packageRunsForAUserWhoCannotWriteToIt(@TempDir Path directory) throws Exception {
    String unpacked =
        end(0, bash(UNPACK, directory.toString(), archive("../ops/target").toString()));
    for (String file :
        List.of(
            "README.md",
            "LICENSE",
            "CHANGELOG.md",
            "systemd/lockstep-backup.service",
            "systemd/lockstep@.service",
            "prometheus/lockstep.rules.yml",
            "grafana/lockstep.json",
            "share/man/man1/lockstep.1",
            "share/bash-completion/completions/lockstep",
            "docs/how-to/install.md")) {
      assertTrue(unpacked.contains("./" + file + "\n"), unpacked);
    }
    assertTrue(end(0, lockstep(directory, "version")).startsWith("Lockstep "));

    int client = Ports.freeWithPeers(1);
    int peer = client + 100;
    Process node =
        new TestNodeProcess("n1", client, peer, directory.resolve("data"))
            .alone()
            .release(arguments -> command(directory, arguments))
            .start(ProcessBuilder.Redirect.PIPE);
    try {
      URI address = URI.create("http://127.0.0.1:" + client);
      Awaitility.await("the node is ready")
          .atMost(Duration.ofMinutes(2))
          .until(() -> !node.isAlive() || get(address.resolve("/readyz")).status() == 200);
      assertTrue(node.isAlive(), () -> read(node));
      Http.Answer written =
          Http.send("PUT", address.resolve("/v1/kv/color"), "blue", Duration.ofSeconds(20));
      assertEquals(201, written.status(), written.body());
      assertEquals("blue", get(address.resolve("/v1/kv/color?raw")).body());
      assertEquals(
          "blue", end(0, lockstep(directory, "kv", "get", "color", "--endpoints=" + address)));
      runCommandLineArchive(Files.createDirectory(directory.resolve("only-cli")), address);
      assertTrue(loadedLibraries(node).contains("/native/"), "loads the package's own libraries");
      List<String> files = openFiles(node);
      assertTrue(files.stream().anyMatch(file -> file.contains("/ops-")), files::toString);
      assertFalse(files.stream().anyMatch(file -> file.contains("/bcp")), files::toString);
      node.toHandle().destroy();
      String said = end(143, node);
      NodeLogs.check("n1", said);
      assertTrue(said.contains("LOCKSTEP_CACHE"), said);
    } finally {
      node.destroyForcibly();
    }
  }

  /** Runs the small archive through a link, in the C locale, and with the default JDK. */
  private static void runCommandLineArchive(Path directory, URI node) throws Exception {
    String script =
        """
        set -e
        cd "$1"
        mkdir 'the program'
        tar -xzf "$2" -C 'the program' --strip-components 1
        ln -s 'the program/bin/lockstep' lockstep
        unset JAVA_HOME XDG_CACHE_HOME LOCKSTEP_CACHE
        export LC_ALL=C HOME=$1 LOCKSTEP_ENDPOINTS=$3
        ./lockstep lock archive -- sh -c 'echo "$LC_ALL $0"' $'gr\\xc3\\xbcn'
        [ -s .cache/lockstep/cli-*.classes ]
        JAVA_TOOL_OPTIONS=-Xlog:class+load:file=loaded ./lockstep kv get color 2> /dev/null
        grep -q 'sun.nio.ch.SocketChannelImpl source: shared objects file' loaded
        ./lockstep node || echo "status $?"
        """;
    Path archive = archive("../clients/cli/target");
    String said = end(0, bash(script, directory.toString(), archive.toString(), node.toString()));
    assertTrue(said.startsWith("C grün\nblue"), said);
    assertTrue(said.endsWith("Install the server's package for it\nstatus 2\n"), said);
  }

  @Test
  void bothArchivesHaveEachFileThatTheLaunchersInclude() throws Exception {
    String script =
        """
        diff <(ls ../bin/include | grep -vx development.bash) \\
          <(tar -tzf "$1" | sed -n 's|^[^/]*/bin/include/\\(.\\)|\\1|p' | sort)
        """;
    for (String module : List.of("../ops/target", "../clients/cli/target")) {
      end(0, bash(script, archive(module).toString()));
    }
  }

  @Test
  void eachLibraryHasALicenseWhoseTextIsInThePackage(@TempDir Path directory) throws Exception {
    end(
        0,
        bash(
            "tar -xzf \"$2\" -C \"$1\" --strip-components 1",
            directory.toString(),
            archive("../ops/target").toString()));
    Map<String, Path> texts = new TreeMap<>();
    Matcher entry = NOTICE_ENTRY.matcher(Files.readString(directory.resolve("THIRD-PARTY.txt")));
    while (entry.find()) {
      texts.put(entry.group(1) + "-" + entry.group(2), directory.resolve(entry.group(3)));
    }
    Set<String> shipped = new TreeSet<>();
    try (Stream<Path> files = Files.walk(directory.resolve("lib"))) {
      files
          .filter(Files::isRegularFile)
          .forEach(jar -> shipped.add(jar.getFileName().toString().replaceAll(JAR_SUFFIX, "")));
    }
    shipped.removeIf(name -> name.matches(OWN_MODULE));
    assertFalse(shipped.isEmpty());
    assertEquals(shipped, texts.keySet());
    for (Map.Entry<String, Path> text : texts.entrySet()) {
      assertTrue(
          Files.exists(text.getValue()) && Files.readString(text.getValue()).contains("copyright"),
          "add the license of "
              + text.getKey()
              + " as packaging/licenses/"
              + text.getValue().getFileName());
    }
  }

  private static Http.Answer get(URI uri) {
    return Http.get(uri, Duration.ofSeconds(20));
  }

  private static Path archive(String folder) throws IOException {
    try (DirectoryStream<Path> found =
        Files.newDirectoryStream(Path.of(folder).toAbsolutePath(), "lockstep-*.tar.gz")) {
      List<Path> archives = new ArrayList<>();
      found.forEach(archives::add);
      assertEquals(1, archives.size(), "run mvn package first: " + archives);
      return archives.getFirst();
    }
  }

  private static Process lockstep(Path directory, String... arguments) throws IOException {
    return command(directory, List.of(arguments)).start();
  }

  private static ProcessBuilder command(Path directory, List<String> arguments) {
    List<String> all = new ArrayList<>(List.of(directory.toString()));
    all.addAll(arguments);
    return script(RUN, all.toArray(String[]::new));
  }

  private static Process bash(String script, String... arguments) throws IOException {
    return script(script, arguments).start();
  }

  private static ProcessBuilder script(String script, String... arguments) {
    List<String> command = new ArrayList<>(List.of("bash", "-c", script, "bash"));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    TestJvmOptions.addTo(builder.environment());
    builder.environment().putIfAbsent(Stalls.VARIABLE, Stalls.THRESHOLD);
    return builder;
  }

  private static String loadedLibraries(Process node) throws IOException {
    return Files.readString(
        Path.of("/proc", Long.toString(node.pid()), "maps"), StandardCharsets.ISO_8859_1);
  }

  private static List<String> openFiles(Process node) throws IOException {
    List<String> files = new ArrayList<>();
    try (DirectoryStream<Path> links =
        Files.newDirectoryStream(Path.of("/proc", Long.toString(node.pid()), "fd"))) {
      for (Path link : links) {
        files.add(Files.readSymbolicLink(link).toString());
      }
    }
    return files;
  }

  private static String read(Process process) {
    try {
      return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      return unreadable.toString();
    }
  }

  /** Waits for the end of a process with this status. Returns its output. */
  private static String end(int status, Process process) throws InterruptedException {
    String said = read(process);
    assertTrue(process.waitFor(30, TimeUnit.SECONDS), said);
    assertEquals(status, process.exitValue(), said);
    return said;
  }
}
