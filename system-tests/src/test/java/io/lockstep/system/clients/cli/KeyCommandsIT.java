package io.lockstep.system.clients.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.Main;
import io.lockstep.cli.common.Invocation;
import io.lockstep.client.Bytes;
import io.lockstep.client.Grant;
import io.lockstep.client.Json;
import io.lockstep.client.KeyValues;
import io.lockstep.client.Lockstep;
import io.lockstep.client.PutOption;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@ExtendWith(LockstepExtension.class)
@Isolated("it expects that only it changes the shared node")
class KeyCommandsIT {
  private final String endpoint;
  private final Lockstep client;

  KeyCommandsIT(LockstepNode node, Lockstep client) {
    this.endpoint = node.endpoint();
    this.client = client;
  }

  @Test
  void pipeGetsTheExactBytesThatPutRead() {
    byte[] value = new byte[256];
    for (int i = 0; i < value.length; i++) {
      value[i] = (byte) i;
    }
    String key = Base64.getEncoder().encodeToString(new byte[] {'k', 'c', -1, 0});
    withBytes(value, false, "kv", "put", "--key-base64", key);
    assertArrayEquals(value, withBytes(new byte[0], false, "kv", "get", "--key-base64", key));
    run("kv", "delete", "--key-base64", key).ok();
    assertTrue(run("kv", "get", "--key-base64", key).failed(1).contains("'0x6b63ff00' does not"));
  }

  @Test
  void terminalGetsNoControlCharacters() {
    String key = "kc-terminal/\033]0;x\007";
    run("kv", "put", key, "a\033[2J\r\u009b\nb\n").ok();
    assertEquals("a\\u001b[2J\\r\\u009b\nb\n", onTerminal("kv", "get", key));
    for (String text :
        List.of(
            onTerminal("kv", "get", key, "-o", "json"),
            onTerminal("kv", "list", "kc-terminal/"),
            onTerminal("kv", "list", "kc-terminal/", "--keys-only"),
            onTerminal("kv", "export", "kc-terminal/"),
            onTerminal("watch", key, "--initial", "--count", "1"))) {
      assertTrue(text.contains("kc-terminal/"), text);
      assertTrue(text.chars().noneMatch(c -> c != '\n' && Character.isISOControl(c)), text);
    }
  }

  @Test
  void addPrintsTheSumAndKeepsItsBounds() {
    assertEquals("1\n", run("kv", "add", "kc-stock", "1", "--max", "1").ok());
    assertEquals("0\n", run("kv", "add", "kc-stock", "-1", "--min", "0").ok());
    String refusal = run("kv", "add", "kc-stock", "-1", "--min", "0").failed(1);
    assertTrue(refusal.contains("below the minimum 0; the counter stays at 0"), refusal);
    run("kv", "add", "kc-stock", "1", "--min", "2", "--max", "1").failed(2);
  }

  @Test
  void addAcceptsALineEndAndGivesANewCounterItsTtl() {
    run("kv", "put", "kc-echoed", "41\n").ok();
    assertEquals("42\n", run("kv", "add", "kc-echoed", "1").ok());
    String created = run("kv", "add", "kc-rate", "1", "--ttl", "1h", "-o", "json").ok();
    assertTrue(created.contains("\"lease\":\""), created);
  }

  @Test
  void putAppliesItsOptionsAndGetReadsThePast() {
    String first =
        run("kv", "put", "kc-options", "-1", "--ttl", "1h", "-o", "json")
            .json()
            .get("revision")
            .asText();
    run("kv", "put", "kc-options", "x", "--if-revision", "0").failed(1);
    run(
            "kv",
            "put",
            "kc-options",
            "{}",
            "--if-revision",
            first,
            "--keep-lease",
            "--content-type",
            "application/json")
        .ok();
    run("kv", "delete", "kc-options", "--if-revision", first).failed(1);
    run("kv", "put", "kc-options", "x", "--ttl", "1h", "--keep-lease").failed(2);
    String notUtf8 = String.valueOf((char) 0xdcff); // the byte 0xff, as CallerBytes passes it
    assertTrue(run("kv", "put", "kc-options", notUtf8).failed(2).contains("standard input"));
    assertTrue(withInput("x".repeat(524_289), "kv", "put", "kc-options").failed(2).contains("512"));

    Json key = run("kv", "get", "kc-options", "--stale", "-o", "json").json();
    assertEquals("application/json", key.text("content_type"));
    assertEquals(2, key.number("version"));
    assertTrue(key.has("lease"));
    assertEquals("-1", run("kv", "get", "kc-options", "--revision", first).ok());
  }

  @Test
  void everyWriteNeedsTheGrantOfItsGuard() throws InterruptedException {
    String name = "kc-guard:a, b;ü";
    Map<String, Grant> grants =
        Map.of(
            "--if-lock", client.lock(name).tryAcquire().orElseThrow(),
            "--if-leader", client.election(name).campaign(Duration.ZERO),
            "--if-permit", client.semaphore(name, 2).tryAcquire().orElseThrow(),
            "--if-claim", client.once(name, Duration.ofHours(1)).tryClaim().orElseThrow());
    grants.forEach((option, grant) -> {
      String guard = option + "=" + name + ":" + grant.token();
      run("kv", "put", "kc-guarded", option.substring(2), guard).ok();
      grant.close();
      run("kv", "put", "kc-guarded", "late", guard).failed(76);
      run("kv", "delete", "kc-guarded", guard).failed(76);
      run("kv", "delete", "kc-guarded", "--prefix", guard).failed(76);
      withInput("{\"then\":[{\"delete\":\"kc-guarded\"}]}", "txn", "-", guard).failed(76);
      withInput(items("kc-guarded", 1), "kv", "import", "-", guard).failed(76);
      assertEquals(option.substring(2), run("kv", "get", "kc-guarded").ok());
    });
    assertTrue(run("kv", "put", "kc-guarded", "x", "--if-lock", ":").failed(2).contains("TOKEN"));
  }

  @Test
  void importRestoresAnExportAndSkipsLeasedKeys(@TempDir Path folder) throws IOException {
    KeyValues keys = client.kv();
    byte[] binaryKey = "kc-export/ÿ".getBytes(ISO_8859_1);
    keys.put(
        Bytes.of(binaryKey),
        Bytes.of(new byte[] {-1}),
        PutOption.contentType("text/plain; charset=utf-8"));
    keys.put("kc-export/../a", "\u2028\0\"", PutOption.contentType("application/json"));
    keys.put("kc-export/empty", "");
    for (int i = 0; i < 3; i++) {
      keys.put("kc-export/large" + i, "x".repeat(512 * 1024));
    }
    List<List<Object>> permanent = contents("kc-export/");
    keys.put("kc-export/leased", "x", PutOption.ttl(Duration.ofHours(1)));
    String file = folder.resolve("keys.json").toString();
    run("kv", "export", "kc-export/", "--file", file).ok();
    assertEquals(
        "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(file))));
    assertEquals("Deleted 7 keys.\n", run("kv", "delete", "kc-export/", "--prefix").ok());

    assertEquals("Would import 6 keys.\n", run("kv", "import", file, "--dry-run").ok());
    assertEquals(List.of(), contents("kc-export/"));
    assertTrue(run("kv", "import", file).err().contains("skipped 1 key with a lease"));
    assertEquals(permanent, contents("kc-export/"));
    run("kv", "import", file, "--include-leased", "--prefix", "kc-copy/").ok();
    assertEquals(Optional.empty(), keys.get("kc-copy/kc-export/leased").orElseThrow().lease());
  }

  @Test
  void moreKeysThanOnePageAreImportedListedAndDeleted() {
    withInput(items("kc-many/", 10_001), "kv", "import", "-").ok();
    assertEquals(
        10_001, run("kv", "list", "kc-many/", "--keys-only").ok().lines().distinct().count());
    CliRun cut = run("kv", "list", "kc-many/", "--limit", "2");
    assertLinesMatch(
        List.of(
            "KEY +REVISION +TIME +AUTHOR +LEASE +VALUE",
            "kc-many/0 +\\d+ +2\\S+ +anonymous +- +v",
            "kc-many/1 .*"),
        cut.ok().lines().toList());
    assertTrue(cut.err().contains("listed 2 of 10001 keys"));
    assertTrue(run("kv", "list", "kc-many/", "--limit", "2", "-o", "json").json().flag("more"));
    assertTrue(run("kv", "delete", "", "--prefix").failed(2).contains("--all"));
    assertEquals("Deleted 10001 keys.\n", run("kv", "delete", "kc-many/", "--prefix").ok());
  }

  @Test
  void importWritesNothingIfTheClusterRefusesItsLastEntry() {
    String last = ",{\"key\":\"kc-refused/z\",\"value\":\"\",\"content_type\":\"a\\nb\"}]}";
    withInput(items("kc-refused/", 300).replace("]}", last), "kv", "import", "-").failed(2);
    assertEquals(List.of(), contents("kc-refused/"));
  }

  @Test
  void transactionPrintsItsStepsAndFailsOnTheElseBranch() {
    String file =
        """
        \uFEFF{"if": [{"key": "kc-txn/a", "exists": false}],
         "then": [{"put": "kc-txn/a", "value": "x"}, {"add": "kc-txn/n", "delta": 5},
                  {"delete": "kc-txn/b"}, {"get": "kc-txn/b"}],
         "else": [{"get": "kc-txn/", "prefix": true, "limit": 1}]}
        """;
    assertLinesMatch(
        List.of(
            "Ran \"then\" .*",
            "STEP.*",
            "put +kc-txn/a +created",
            "add +kc-txn/n +5",
            "delete +kc-txn/b +0 keys",
            "get +kc-txn/b +.not found."),
        withInput(file, "txn", "-").ok().lines().toList());
    CliRun second = withInput(file, "txn", "-");
    second.failed(1);
    assertLinesMatch(
        List.of("Ran \"else\" .*", "STEP.*", "get +kc-txn/ +1 of 2 keys", "get +kc-txn/a +x"),
        second.out().lines().toList());
    assertTrue(withInput("{\n\"then\"}", "txn", "-").failed(2).contains("line 2"));
  }

  @Test
  void watchPrintsTheChangesFromARevision() {
    String from = Long.toString(client.kv().put("kc-watch/a", "1"));
    client.kv().delete("kc-watch/a");
    assertLinesMatch(
        List.of(
            from + " 2\\S+ anonymous put kc-watch/a 1",
            "\\d+ 2\\S+ anonymous delete kc-watch/a \\(was 1\\)"),
        run("watch", "kc-watch/", "--prefix", "--previous", "--from", from, "--count", "2")
            .ok()
            .lines()
            .toList());
    try (Grant grant = client.lock("kc-watch").tryAcquire().orElseThrow()) {
      Json event =
          run("watch", "kc-watch", "--kind", "lock", "--from", from, "--count", "1", "-o", "json")
              .json();
      assertEquals("acquired", event.text("type"));
      assertEquals(grant.token(), event.number("token"));
    }
  }

  @Test
  void watchPassesEventsToItsCommandAsDataAndStopsWhenItFails(@TempDir Path folder)
      throws IOException {
    String key = "kc-exec/$(exit 9) '\"";
    String from = Long.toString(client.kv().put(key, "`a`\n"));
    client.kv().put("kc-exec/\0", "b");
    client.kv().delete(key);
    long last = client.kv().put("kc-exec/stop", "x".repeat(512 * 1024));
    Path log = folder.resolve("log");
    String script =
        """
        [ "$LOCKSTEP_WATCH_NAME" != kc-exec/stop ] || exit 3
        name=${LOCKSTEP_WATCH_NAME-$LOCKSTEP_WATCH_NAME_BASE64}
        { printf '%%s|' "$LOCKSTEP_WATCH_EVENT" "$name"; cat; } >> '%s'
        """
            .formatted(log);
    String error = run("watch", "kc-exec/", "--prefix", "--from", from, "--exec", script).failed(3);
    assertTrue(error.contains("--from " + last), error);
    assertEquals(
        "put|" + key + "|`a`\nput|a2MtZXhlYy8A|bdelete|" + key + "|", Files.readString(log));
  }

  private static String items(String prefix, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> "{\"key\":\"" + prefix + i + "\",\"value\":\"v\"}")
        .collect(Collectors.joining(",", "{\"items\":[", "]}"));
  }

  private List<List<Object>> contents(String prefix) {
    return client.kv().list(prefix).stream()
        .map(item -> List.<Object>of(item.key(), item.value(), item.contentType()))
        .toList();
  }

  private CliRun run(String... arguments) {
    return CliRun.of(endpoint, arguments);
  }

  private CliRun withInput(String input, String... arguments) {
    return CliRun.of(Map.of("LOCKSTEP_ENDPOINTS", endpoint), input, arguments);
  }

  private String onTerminal(String... arguments) {
    return new String(withBytes(new byte[0], true, arguments), UTF_8);
  }

  private byte[] withBytes(byte[] input, boolean terminal, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Map<String, String> environment = Map.of("LOCKSTEP_ENDPOINTS", endpoint, "NO_COLOR", "1");
    Invocation invocation =
        new Invocation(environment, new ByteArrayInputStream(input), out, err, terminal, false);
    assertEquals(0, Main.run(invocation, arguments), () -> err.toString(UTF_8));
    return out.toByteArray();
  }
}
