package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.KeyValues;
import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.raft.peer.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code lockstep register}. With a ttl of an hour, only the command can delete a key. */
@ExtendWith(LockstepExtension.class)
class RegisterIT {
  private final String endpoint;
  private final KeyValues kv;
  @TempDir private Path folder;

  RegisterIT(LockstepNode node, Lockstep client) {
    this.endpoint = node.endpoint();
    this.kv = client.kv();
  }

  @Test
  void keyExistsWhileTheCheckPassesAndGoesAtSigterm() throws Exception {
    String key = "register/checked";
    try (Job job = register(key, "--check-timeout=1h --check 'test -e healthy'")) {
      job.awaitOutput("failure 3 of 3");
      assertTrue(kv.get(key).isEmpty());
      Files.createFile(job.file("healthy"));
      Job.until("the key", () -> kv.get(key).isPresent());
      assertEquals("up", kv.get(key).orElseThrow().text());
      Files.delete(job.file("healthy"));
      Job.until("the delete", () -> kv.get(key).isEmpty());
      Files.createFile(job.file("healthy"));
      Job.until("the return", () -> kv.get(key).isPresent());
      job.signal("TERM");
      job.ok();
      assertTrue(kv.get(key).isEmpty());
    }
  }

  @Test
  void keyThatAnotherClientHasWrittenStaysWithAWarning() throws Exception {
    String key = "register/taken";
    String script = "exec lockstep register $1 up --ttl=6s";
    try (Job job = Job.shell(folder, endpoint, script, key).awaitOutput("registered")) {
      kv.put(key, "other");
      job.awaitOutput("another client has written").signal("TERM");
      job.ok();
      assertTrue(job.output().contains("to the other client"), job.output());
      assertEquals("other", kv.get(key).orElseThrow().text());
    }
  }

  @Test
  void checkThatHangsHasFailed() throws Exception {
    String key = "register/hangs";
    String options = "--check-failures=1 --check-timeout=1s --check '! test -e hang || cat pipe'";
    try (Job job = register(key, options).awaitOutput("registered")) {
      Files.createFile(job.file("hang"));
      job.awaitOutput("took longer than 1s");
      Job.until("the delete", () -> kv.get(key).isEmpty());
    }
  }

  @Test
  void commandOutlastsAnOutageAtItsStart() throws Exception {
    String closed = "http://127.0.0.1:" + Ports.free();
    try (Job job = Job.shell(folder, closed, "exec lockstep register a up --timeout=200ms")) {
      job.awaitOutput("cannot register 'a' yet").signal("TERM");
      job.ok();
    }
  }

  @Test
  void wrongArgumentsEndTheCommand() {
    CliRun.of(endpoint, "register", "a", "up", "--check-interval=1s").failed(2);
    CliRun.of(endpoint, "register", "a", "up", "--ttl=500ms").failed(2);
    assertTrue(CliRun.of(endpoint, "register", "a".repeat(9_000), "up").status() > 0);
  }

  private Job register(String key, String options) throws Exception {
    String script = "exec lockstep register $1 up --ttl=1h --check-interval=50ms " + options;
    return Job.shell(folder, endpoint, script, key);
  }
}
