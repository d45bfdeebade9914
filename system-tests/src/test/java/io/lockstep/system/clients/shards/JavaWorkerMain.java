package io.lockstep.system.clients.shards;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.client.Condition;
import io.lockstep.client.Lockstep;
import io.lockstep.client.Shard;
import io.lockstep.system.harness.Pause;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A worker of {@link MixedWorkersIT}. The arguments are its name and its ttl in seconds. */
public final class JavaWorkerMain {
  private JavaWorkerMain() {}

  public static void main(String[] arguments) throws Exception {
    OutputStream log = new FileOutputStream(arguments[0] + ".work", true);
    Lockstep lockstep = Lockstep.connect();
    Runtime.getRuntime().addShutdownHook(new Thread(lockstep::close));
    lockstep
        .shards("orders", 64)
        .worker(arguments[0])
        .ttl(Duration.ofSeconds(Long.parseLong(arguments[1])))
        .run(shard -> work(lockstep, shard, Path.of(""), log));
  }

  /** Works as {@code task.bash} does. */
  static void work(Lockstep lockstep, Shard shard, Path folder, OutputStream log) throws Exception {
    log(shard, "start", log);
    lockstep.kv().put("offsets/" + shard.number(), "" + shard.token(), Condition.ifHeld(shard));
    try {
      while (true) {
        if (Files.exists(folder.resolve(shard.worker() + ".fails"))
            || Files.exists(folder.resolve(shard.number() + ".fails"))) {
          throw new IOException("the task must fail");
        }
        log(shard, "work", log);
        Pause.ofMillis(100);
      }
    } catch (InterruptedException stop) {
      Pause.ofMillis(300);
      log(shard, "stop", log);
    }
  }

  private static void log(Shard shard, String step, OutputStream log) throws IOException {
    String now = Files.readString(Path.of("/proc/uptime")).split(" ", 2)[0];
    if (shard.remaining().isPositive()) {
      String line =
          "%s %s %s %s %s\n".formatted(now, shard.number(), shard.token(), shard.worker(), step);
      log.write(line.getBytes(UTF_8));
    }
  }
}
