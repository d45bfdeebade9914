package io.lockstep.conformance;

import static io.lockstep.conformance.JavaDriverTask.orBusy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import io.lockstep.client.Grant;
import io.lockstep.client.Json;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Watch;
import io.lockstep.client.WatchEvent;
import io.lockstep.client.internal.Client;
import io.lockstep.client.internal.Clock;
import io.lockstep.client.internal.HeldGrant;
import io.lockstep.client.internal.Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Performs the commands of the driver protocol on one Java client. */
final class JavaDriverClient {
  final Lockstep lockstep;
  private final JavaDriverWays ways;
  private final JavaDriverResources resources = new JavaDriverResources();
  private final Consumer<ObjectNode> events;
  private final AtomicLong jumpedNanos = new AtomicLong();
  private final Map<String, Grant> grants = new ConcurrentHashMap<>();
  private final Map<String, Thread> callers = new ConcurrentHashMap<>();
  private final Map<String, JavaDriverTask> tasks = new ConcurrentHashMap<>();
  private final JavaDriverResolver resolver;
  private final CountDownLatch workFinished = new CountDownLatch(1);
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  JavaDriverClient(JsonNode connect, JavaDriverWays ways, Consumer<ObjectNode> events) {
    this.ways = ways;
    this.resolver = new JavaDriverResolver(connect);
    Settings.Builder settings =
        Settings.builder()
            .endpoints(connect.required("endpoints").valueStream().map(JsonNode::asText).toList())
            .timeout(duration(connect, "timeout_ms"))
            .resolver(resolver)
            .resources(resources)
            .clock(() -> Clock.system().nanos() + jumpedNanos.get());
    if (connect.has("certificates")) {
      settings.certificates(Path.of(connect.get("certificates").asText()));
    }
    if (connect.has("token_file")) {
      settings.tokenFile(Path.of(connect.get("token_file").asText()));
    }
    this.lockstep = new Client(settings.build(Map.of()));
    this.events = events;
  }

  void perform(JsonNode command, ObjectNode result) throws InterruptedException {
    String handle = command.path("handle").asText();
    switch (command.required("do").asText()) {
      case "acquire" -> {
        callers.put(handle, Thread.currentThread());
        Grant grant = acquire(command);
        observe(handle, grant, command.path("block_callbacks").asBoolean());
        result.put("state", state(grant));
      }
      case "state" -> result.put("state", state(find(grants, handle)));
      case "release" -> {
        events.accept(event(handle, "stopped"));
        find(grants, handle).close();
      }
      case "jump_clock" -> {
        Grant grant = grants.get(handle);
        jumpedNanos.addAndGet(duration(command, "ms").toNanos());
        result.put("state", grant == null ? null : state(grant));
      }
      case "lead" -> lead(handle, command);
      case "shards" -> shards(handle, command);
      case "drain", "cancel_drain" -> JavaDriverShards.drain(lockstep, command, result);
      case "finish_work" -> workFinished.countDown();
      case "cancel" -> find(callers, handle).interrupt();
      case "use" -> task(handle).run(command, ways, result);
      case "inspect" -> task(handle).inspect(result);
      case "leave" -> task(handle).leave();
      case "interrupt" -> task(handle).interrupt();
      case "resources" -> resources.change(command);
      case "crowd" -> crowd(command);
      case "look_ups" -> resolver.change(command);
      case "put" -> lockstep.kv().put(bytes(command, "key"), bytes(command, "value"));
      case "put_many" -> putMany(command.required("key").asText(), command.path("count").asInt());
      case "get" -> get(bytes(command, "key"), result);
      case "add" ->
          result.put(
              "value", add(command.required("key").asText(), command.path("delta").asLong()));
      case "watch" -> watch(handle, command.required("prefix").asText());
      case "close" -> {
        closed.complete(true);
        workFinished.countDown();
        callers.values().forEach(Thread::interrupt);
        lockstep.close();
      }
      default -> throw new IllegalArgumentException("unknown command " + command);
    }
  }

  private JavaDriverTask task(String handle) {
    return tasks.computeIfAbsent(handle, key -> new JavaDriverTask(this, key));
  }

  long add(String key, long delta) {
    return lockstep.kv().add(key, delta);
  }

  void report(ObjectNode event) {
    events.accept(event);
  }

  LockBuilder lock(JsonNode command) {
    String name = command.required("name").asText();
    String kind = command.required("kind").asText();
    var names = kind.equals("locks") ? lockstep.lock(name, name + "-2") : lockstep.lock(name);
    return (kind.equals("shared") ? names.shared() : names).ttl(duration(command, "ttl_ms"));
  }

  /** Lets many threads wait for a grant that stays busy. */
  private void crowd(JsonNode command) throws InterruptedException {
    CountDownLatch ended = new CountDownLatch(command.required("count").asInt());
    for (long i = ended.getCount(); i > 0; i--) {
      JavaDriver.start(() -> {
        try {
          acquire(command).close();
        } catch (LockstepException | InterruptedException expected) {
          ended.countDown();
        }
      });
    }
    ended.await();
  }

  /** Adds listeners that {@code throw} or {@code block}, after those that report. */
  void addFaultyListeners(Grant grant, String fault) {
    if (fault.equals("block")) {
      grant.onRenewed(closed::join);
      grant.onLost(closed::join);
    } else if (fault.equals("throw")) {
      Runnable failing =
          () -> {
            throw new JavaDriver.ListenerFailure();
          };
      grant.onRenewed(failing);
      grant.onDoubt(failing);
      grant.onLost(failing);
    }
  }

  private Grant acquire(JsonNode command) throws InterruptedException {
    String name = command.required("name").asText();
    Duration ttl = duration(command, "ttl_ms");
    Duration wait = Duration.ofMillis(command.path("wait_ms").asLong());
    String kind = command.required("kind").asText();
    return switch (kind) {
      case "lock", "shared", "locks" -> {
        var lock = lock(command);
        yield wait.isZero() ? orBusy(lock.tryAcquire()) : lock.acquire(wait);
      }
      case "semaphore" -> {
        var semaphore = lockstep.semaphore(name, 1).ttl(ttl);
        yield wait.isZero() ? orBusy(semaphore.tryAcquire()) : semaphore.acquire(wait);
      }
      case "election" -> {
        var election = lockstep.election(name).ttl(ttl);
        yield wait.isZero() ? orBusy(election.tryCampaign()) : election.campaign(wait);
      }
      case "once" -> orBusy(lockstep.once(name, "p").ttl(ttl).tryClaim());
      default -> throw new IllegalArgumentException("unknown kind in " + command);
    };
  }

  void observe(String handle, Grant grant, boolean blockCallbacks) {
    grants.put(handle, grant);
    grant.onRenewed(() -> {
      reportDeadline(handle, "renewed", grant);
      if (blockCallbacks) {
        closed.join();
      }
    });
    reportDeadline(handle, "held", grant);
    grant.onDoubt(() -> {
      if (grant.state() != Grant.State.LOST) {
        events.accept(event(handle, "doubt"));
      }
    });
    grant.onLost(() -> events.accept(event(handle, "lost")));
  }

  /** A pause between the readings of the two clocks would falsify the deadline. */
  private void reportDeadline(String handle, String type, Grant grant) {
    long now;
    long left;
    do {
      now = BootClock.millis();
      left = grant.remaining().toMillis();
    } while (BootClock.millis() != now);
    events.accept(
        event(handle, type)
            .put("at_ms", now)
            .put("deadline_ms", now + left)
            .put("lease", ((HeldGrant) grant).observedLease()));
  }

  private void lead(String handle, JsonNode command) throws InterruptedException {
    callers.put(handle, Thread.currentThread());
    if (command.required("kind").asText().equals("lock")) {
      lock(command).run(Duration.ofMinutes(1), grant -> workUntilFinished(handle, grant));
    } else {
      lockstep
          .election(command.required("name").asText())
          .ttl(duration(command, "ttl_ms"))
          .run(leadership -> workUntilFinished(handle, leadership));
    }
  }

  private void workUntilFinished(String handle, Grant grant) {
    observe(handle, grant, false);
    while (workFinished.getCount() > 0) {
      try {
        workFinished.await();
      } catch (InterruptedException e) {
        events.accept(event(handle, "interrupted"));
      }
    }
    events.accept(event(handle, "stopped"));
  }

  private void shards(String handle, JsonNode command) throws InterruptedException {
    callers.put(handle, Thread.currentThread());
    new JavaDriverShards(this, command, workFinished).runWorker();
  }

  /** Each write needs a connection, so it must not be a call that the client puts into a batch. */
  private void putMany(String key, int count) {
    String path = "/v1/kv/" + ApiRequest.escape(key);
    IntStream.range(0, count)
        .mapToObj(i -> lockstep.http().callAsync(ApiRequest.put(path).body(Json.of(i))))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private void get(Bytes key, ObjectNode result) {
    Bytes value = lockstep.kv().get(key).orElseThrow().value();
    result.put("value_base64", value.toArray()).put("value", value.isText() ? value.text() : null);
  }

  private void watch(String handle, String prefix) throws InterruptedException {
    Watch watch = lockstep.watch(prefix).prefix().initial().open();
    callers.put(handle, JavaDriver.start(() -> forward(handle, watch)));
  }

  private void forward(String handle, Watch watch) {
    try (watch) {
      while (true) {
        WatchEvent next = watch.take();
        if (next instanceof WatchEvent.State state) {
          report(withKeys(event(handle, "state"), state.items().stream().map(i -> i.key())));
        } else if (next instanceof WatchEvent.Changes frame) {
          report(withKeys(event(handle, "changes"), frame.changes().stream().map(c -> c.key())));
        } else {
          report(event(handle, "reset"));
        }
      }
    } catch (InterruptedException | LockstepException e) {
      events.accept(event(handle, "ended").put("error", e.toString()));
    }
  }

  private static ObjectNode withKeys(ObjectNode event, Stream<Bytes> keys) {
    ArrayNode list = event.putArray("keys");
    keys.forEach(key -> list.add(key.text()));
    return event;
  }

  static ObjectNode event(String handle, String type) {
    ObjectNode event = JsonNodeFactory.instance.objectNode();
    return event.put("handle", handle).put("event", type).put("at_ms", BootClock.millis());
  }

  private static <T> T find(Map<String, T> objects, String handle) {
    return Objects.requireNonNull(objects.get(handle), "unknown handle");
  }

  static String state(Grant grant) {
    return grant.state().name().toLowerCase(Locale.ROOT);
  }

  static Duration duration(JsonNode command, String field) {
    return Duration.ofMillis(command.required(field).asLong());
  }

  private static Bytes bytes(JsonNode command, String field) {
    return command.has(field)
        ? Bytes.of(command.get(field).asText())
        : Bytes.of(Base64.getDecoder().decode(command.required(field + "_base64").asText()));
  }
}
