package io.lockstep.system.clients.gonode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepFaults;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.harness.Program;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the own tests and the examples of both clients, and installs them as a user would. */
@ExtendWith(LockstepExtension.class)
class GoAndNodeIT {
  @TempDir Path folder;
  private String[] variables;
  private Lockstep client;

  @BeforeEach
  void connect(LockstepNode node, Lockstep lockstep) {
    client = lockstep;
    client.kv().delete("jobs/last");
    String url = node.endpoint();
    variables =
        new String[] {"LOCKSTEP_ENDPOINTS=" + url, "LOCKSTEP_TEST_ENDPOINT=" + url, "PORT=0"};
  }

  @InGroup(Group.CLIENTS)
  @Test
  void goTestsPassOnTheNewestVersion() throws Exception {
    runUnderTheRaceDetector(Go.NEWEST);
  }

  @Test
  void goTestsPassOnTheOldestVersion() throws Exception {
    runUnderTheRaceDetector(Go.OLDEST);
  }

  private void runUnderTheRaceDetector(Go go) throws Exception {
    String output =
        go.shell(folder)
            .with(variables)
            .run("go -C \"$TOP/clients/go\" test -race -v -count=1 ./...");
    assertTrue(output.contains("--- PASS"), output);
    assertFalse(output.contains("--- SKIP"), output);
  }

  @InGroup(Group.CLIENTS)
  @Test
  void nodeTestsPass() throws Exception {
    String runner = String.join(" ", NodeJs.command("--test", "--test-reporter=tap"));
    String output =
        NodeJs.shell(folder)
            .with(variables)
            .run(runner + " \"$TOP\"/clients/node/target/test/*.test.js");
    assertTrue(output.matches("(?s).*# pass [1-9].*# skipped 0.*"), output);
  }

  @Test
  void goServerKeepsItsLockThroughAGracefulStop() throws Exception {
    stopGracefully(
        Go.NEWEST.shell(folder), List.of(Go.NEWEST.build(folder, "-race ./examples/server")));
  }

  @Test
  void nodeServerKeepsItsLockThroughAGracefulStop() throws Exception {
    stopGracefully(NodeJs.shell(folder), NodeJs.command(NodeJs.CLIENT + "/examples/server.mjs"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void serverFailsInDoubtAndItsStandbySucceedsAtSigterm(boolean go, LockstepNode node)
      throws Exception {
    List<String> command =
        go
            ? List.of(Go.NEWEST.build(folder, "./examples/server"))
            : NodeJs.command(NodeJs.CLIENT + "/examples/server.mjs");
    Shell shell = Go.NEWEST.shell(folder).with(variables);
    try (LockstepFaults faults = node.faults();
        Program server = shell.with("LOCKSTEP_ENDPOINTS=" + faults.endpoint()).start(command)) {
      server.awaitOutput("listening");
      try (Program standby = shell.start(command)) {
        standby.awaitWhileAlive("waiter", () -> client.lock("server").status().queueLength() == 1);
        standby.stop().ok();
      }
      faults.cutOff();
      server.awaitOutput("stopping");
      faults.reconnect();
      server.failsWith("lock \"server\" is ");
    }
  }

  /** With the suffix .git, Go asks only Git for the module, and Git may read only files. */
  @Test
  void newProjectRunsTheManualsExampleFromTheModuleInGit() throws Exception {
    copyFirstExample("reference/go-client.md", "go", "main.go");
    String script =
        """
        export GIT_CONFIG_GLOBAL=$PWD/gitconfig GOMODCACHE=$PWD/modules GOPRIVATE='*'
        git config --global protocol.allow never
        git config --global protocol.file.allow always
        git config --global "url.file://$PWD/.insteadOf" https://git.invalid/
        mkdir -p lockstep.git/clients && cp -r "$TOP/clients/go" lockstep.git/clients
        cd lockstep.git && git init -q && git add .
        git -c user.name=Test -c user.email=test@example.com commit -qm Test
        git tag clients/go/v0.1.0
        module=$(go -C clients/go list -m)
        cd ../project && go mod init example
        go mod edit -require "$module@v0.1.0" \\
          -replace "$module=git.invalid/lockstep.git/clients/go@v0.1.0"
        go run -race -mod=mod -modcacherw .
        """;
    Go.OLDEST.shell(folder).with(variables).run(script);
    assertEquals("done", client.kv().get("jobs/last").orElseThrow().value().text());
  }

  @Test
  void newProjectRunsTheManualsExampleFromTheNpmPackage() throws Exception {
    copyFirstExample("reference/node-client.md", "js", "main.mjs");
    String script =
        """
        "$TOP/packaging/pack-node" .
        cd project && echo '{}' > package.json
        npm install --offline --no-audit --no-update-notifier ../lockstep-client-*.tgz
        [ "$(ls node_modules)" = lockstep-client ]
        node main.mjs
        node -e 'import("lockstep-client").then(({ LockstepError }) =>
          assert.ok(LockstepError && LockstepError === require("lockstep-client").LockstepError))'
        tee typed.cts > typed.mts <<< 'import { Lockstep } from "lockstep-client";
          export const token: Promise<bigint> = new Lockstep().withLock("a", (g) => g.token);'
        "$TOP/clients/node/node_modules/.bin/tsc" --strict --noEmit --module node16 typed.?ts
        """;
    NodeJs.shell(folder).with(variables).run(script);
    assertEquals("done", client.kv().get("jobs/last").orElseThrow().value().text());
  }

  @Test
  void bundleRunsWithoutThePackageAndHasEachClassOnce() throws Exception {
    copyFirstExample("reference/node-client.md", "js", "main.mjs");
    String script =
        """
        "$TOP/packaging/pack-node" .
        cd project && echo '{}' > package.json
        npm install --offline --no-audit --no-update-notifier ../lockstep-client-*.tgz
        echo 'module.exports = require("lockstep-client").LockstepError;' > required.cjs
        echo 'import { equal } from "node:assert/strict";
          import http from "node:http";
          import all, { LockstepError } from "lockstep-client";
          import { startNode } from "lockstep-client/testing";
          import required from "./required.cjs";
          equal(LockstepError, required);
          equal(all.LockstepError, required);
          equal(typeof startNode, "function");
          const request = http.request;
          let traced = 0;
          http.request = (...given) => (traced++, request(...given));
          new all.Lockstep().kv.get("traced").then(() => equal(traced > 0, true));' > classes.mjs
        bundle() {
          "$TOP/clients/node/node_modules/.bin/esbuild" "$1.mjs" --bundle --platform=node \\
            "--format=$2" "--outfile=../$1.${2/esm/mjs}"
          node "../$1.${2/esm/mjs}"
        }
        bundle classes esm
        bundle classes cjs
        bundle main esm
        """;
    NodeJs.shell(folder).with(variables).run(script);
    assertEquals("done", client.kv().get("jobs/last").orElseThrow().value().text());
  }

  @Test
  void newGoProjectRunsTheManualsTests() throws Exception {
    copyFirstExample("how-to/test-your-service.md", "go", "backup_test.go");
    String script =
        """
        cd project && go mod init example
        module=$(go -C "$TOP/clients/go" list -m)
        go mod edit -require "$module@v0.0.0" -replace "$module=$TOP/clients/go"
        cat >> backup_test.go <<< 'var early, _ = lockstep.New()
          func TestEarlyClientFails(t *testing.T) {
            locksteptest.Start(t)
            _, err := early.Put(t.Context(), "backup/last", nil)
            if err.(*lockstep.Error).Code != "not-the-test-node" { t.Fatal(err) }
          }'
        """;
    runTestsOfKit(Go.OLDEST.shell(folder), script, "go test -race -count=1");
  }

  @Test
  void newNodeProjectRunsTheManualsTests() throws Exception {
    copyFirstExample("how-to/test-your-service.md", "js", "backup.test.mjs");
    String script =
        """
        "$TOP/packaging/pack-node" .
        cd project && echo '{}' > package.json
        npm install --offline --no-audit --no-update-notifier ../lockstep-client-*.tgz
        """;
    runTestsOfKit(NodeJs.shell(folder), script, "node --test backup.test.mjs");
  }

  /** Runs them with the installed server and with the jar. Each node must delete its data. */
  private void runTestsOfKit(Shell shell, String setUp, String tests) throws Exception {
    Path data = Files.createDirectory(folder.resolve("data"));
    String script =
        """
        LOCKSTEP_HOME=$TOP %1$s
        LOCKSTEP_JAR=$(ls -t "$TOP"/server-jar/target/lockstep-server-*[0-9].jar | head -n 1) %1$s
        """
            .formatted(tests);
    shell.with("JDK_JAVA_OPTIONS=-Djava.io.tmpdir=" + data).run(setUp + script);
    Program.until(
        "the end of the nodes",
        () -> data.toFile().list((_, name) -> name.startsWith("lockstep-node")).length == 0);
  }

  private void copyFirstExample(String page, String language, String file) throws IOException {
    String text = Files.readString(Shell.TOP.resolve("docs").resolve(page));
    String example = text.split("```" + language + "\n", -1)[1].split("```", -1)[0];
    Files.writeString(Files.createDirectory(folder.resolve("project")).resolve(file), example);
  }

  /** A request stays open after SIGTERM for longer than the TTL of 10 s, and then writes. */
  private void stopGracefully(Shell shell, List<String> command) throws Exception {
    try (Program server = shell.with(variables).start(command)) {
      server.awaitOutput("\n");
      int port = Integer.parseInt(server.output().strip().replaceAll(".*:", ""));
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
        socket.setSoTimeout((int) Program.BOUND.toMillis());
        var response = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        String head =
            "PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\nExpect: 100-continue\r\n\r\n";
        socket.getOutputStream().write(head.getBytes(UTF_8));
        assertEquals("HTTP/1.1 100 Continue", response.readLine() + response.readLine());

        server.stop().awaitOutput("stopping");

        LockstepException busy =
            assertThrows(
                LockstepException.class,
                () -> client.lock("server").acquire(Duration.ofSeconds(12)));
        assertEquals("lock-held", busy.code());
        socket.getOutputStream().write('x');
        assertEquals("HTTP/1.1 200 OK", response.readLine());
      }
      server.ok();
      client.lock("server").tryAcquire().orElseThrow().close();
    }
  }
}
