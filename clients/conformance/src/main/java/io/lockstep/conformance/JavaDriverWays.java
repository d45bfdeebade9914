package io.lockstep.conformance;

import static io.lockstep.conformance.JavaDriverTask.orBusy;
import static io.lockstep.conformance.JavaDriverWay.ENDLESS;
import static io.lockstep.conformance.JavaDriverWay.FIXED;
import static io.lockstep.conformance.JavaDriverWay.NO_WAIT;
import static io.lockstep.conformance.JavaDriverWay.TIMED;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockstep.client.Candidacy;
import io.lockstep.client.FencedLock;
import io.lockstep.client.FixedLock;
import io.lockstep.client.Grant;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The ways of the Java client and its adapters, and the comparison with their API. */
public final class JavaDriverWays {
  private static final String LOCKS = "lock|shared|locks";
  private static final Pattern GRANT =
      Pattern.compile(
          "\\b(Grant|Claim|Leadership|Shard|Term|FixedLock|SimpleLock|Lock|FencedLock"
              + "|FencedReadWriteLock|DistributedLock)>?$");

  /** These return a grant that the program has already, or belong to the shard programs. */
  private static final Pattern NO_WAY =
      Pattern.compile(".*\\.(grant|leadership)\\(.*|ShardGroup\\.run\\(Task\\)");

  private final List<JavaDriverWay> ways = new ArrayList<>();
  private final List<Class<?>> adapters;

  /** Takes the ways and the public classes of the adapters. */
  public JavaDriverWays(List<JavaDriverWay> ofAdapters, List<Class<?>> adapters) {
    this.adapters = adapters;
    addLocks();
    addThreadLocks();
    addOthers();
    ways.addAll(ofAdapters);
  }

  /** The form 0 is the plainest way. A task that is to be revoked needs one that stops its work. */
  JavaDriverWay choose(JsonNode use) {
    List<JavaDriverWay> fitting =
        ways.stream()
            .filter(way -> way.fits().test(use) && (way.stopsWork() || !use.has("revoke")))
            .toList();
    return fitting.get(use.path("form").asInt() % fitting.size());
  }

  /** Compares the methods of the API that give a grant with those that these tasks call. */
  void compare(JsonNode tasks, ObjectNode result) {
    Set<String> used = new TreeSet<>();
    for (JsonNode task : tasks) {
      if (!task.path("kind").asText().equals("counter")) {
        used.addAll(choose(task).methods());
      }
    }
    Set<String> all = new TreeSet<>();
    Set<Class<?>> seen = new HashSet<>();
    collect(Lockstep.class, seen, all);
    adapters.forEach(type -> collect(type, seen, all));
    all.forEach(way -> result.withArrayProperty(used.contains(way) ? "used" : "unused").add(way));
  }

  /** Follows the types that the methods return. */
  private static void collect(Class<?> type, Set<Class<?>> seen, Set<String> ways) {
    boolean isLock = Lock.class.isAssignableFrom(type);
    if (!(isLock || type.getName().startsWith("io.lockstep.")) || !seen.add(type)) {
      return;
    }
    for (Method method : type.getMethods()) {
      String name =
          Stream.of(method.getParameterTypes())
              .map(Class::getSimpleName)
              .collect(
                  Collectors.joining(
                      ",", type.getSimpleName() + "." + method.getName() + "(", ")"));
      if (method.isBridge() || NO_WAY.matcher(name).matches()) {
        continue;
      }
      if (isLock ? method.getName().matches("lock.*|tryLock") : givesGrant(method)) {
        ways.add(name);
      }
      collect(method.getReturnType(), seen, ways);
    }
  }

  /** A method returns the grant, or passes it to a callback. */
  private static boolean givesGrant(Method method) {
    Stream<Class<?>> ofCallbacks =
        Stream.of(method.getParameterTypes())
            .filter(Class::isInterface)
            .flatMap(callback -> Stream.of(callback.getMethods()))
            .filter(callback -> Modifier.isAbstract(callback.getModifiers()))
            .flatMap(callback -> Stream.of(callback.getParameterTypes()));
    String returned = method.getGenericReturnType().getTypeName();
    return Stream.concat(ofCallbacks.map(Class::getName), Stream.of(returned))
        .anyMatch(GRANT.asPredicate());
  }

  private void add(
      String kinds, Predicate<JsonNode> fits, String methods, JavaDriverWay.Code code) {
    ways.add(JavaDriverWay.of(kinds, fits, methods, code));
  }

  private void addLocks() {
    add(LOCKS, NO_WAIT, "LockBuilder.tryAcquire()", t -> t.use(orBusy(t.lock().tryAcquire())));
    add(LOCKS, TIMED, "LockBuilder.acquire(Duration)", t -> t.use(t.lock().acquire(t.waitTime())));
    add(
        LOCKS,
        TIMED,
        "LockBuilder.tryAcquire(Duration)",
        t -> t.use(orBusy(t.lock().tryAcquire(t.waitTime()))));
    add(
        LOCKS,
        TIMED,
        "LockBuilder.acquireAsync(Duration)",
        t -> t.use(receive(t, t.lock().acquireAsync(t.waitTime()))));
    add(
        LOCKS,
        TIMED,
        "LockBuilder.run(Duration,Task)",
        t -> t.lock().run(t.waitTime(), t::workUnder));
    add(
        LOCKS,
        TIMED,
        "LockBuilder.call(Duration,Computation)",
        t -> t.lock().call(t.waitTime(), t::workUnder));
    add(
        LOCKS,
        TIMED,
        "LockBuilder.runAsync(Duration,Task) LockBuilder.callAsync(Duration,Computation)",
        t -> runAsync(t, work -> t.lock().runAsync(t.waitTime(), work)));
    add(
        "lock",
        FIXED,
        "LockBuilder.tryAcquireFor(Duration)",
        t -> {
          FixedLock lock = orBusy(t.lock().tryAcquireFor(t.ttl()));
          t.useFixed(lock.token(), lock::release);
        });
  }

  private void addThreadLocks() {
    String asLock = "LockBuilder.asLock() FencedLock.";
    String pair = "LockBuilder.asReadWriteLock() FencedReadWriteLock.";
    add(LOCKS, NO_WAIT, asLock + "tryLock()", t -> locking(t, t.lock().asLock(), Lock::tryLock));
    add(
        LOCKS,
        TIMED,
        asLock + "tryLock(long,TimeUnit)",
        t -> locking(t, t.lock().asLock(), t::tryLock));
    add(LOCKS, ENDLESS, asLock + "lock()", t -> locking(t, t.lock().asLock(), JavaDriverTask.LOCK));
    add(
        LOCKS,
        ENDLESS,
        asLock + "lockInterruptibly()",
        t -> locking(t, t.lock().asLock(), JavaDriverTask.LOCK_INTERRUPTIBLY));
    add(
        "lock",
        TIMED,
        pair + "writeLock()",
        t -> locking(t, t.lock().asReadWriteLock().writeLock(), t::tryLock));
    add(
        "lock",
        ENDLESS,
        pair + "readLock()",
        t -> locking(t, t.lock().asReadWriteLock().readLock(), JavaDriverTask.LOCK));
  }

  private void addOthers() {
    add(
        "semaphore",
        NO_WAIT,
        "SemaphoreBuilder.tryAcquire()",
        t -> t.use(orBusy(t.semaphore().tryAcquire())));
    add(
        "semaphore",
        NO_WAIT.negate(),
        "SemaphoreBuilder.acquire(Duration)",
        t -> t.use(t.semaphore().acquire(t.waitTime())));
    add(
        "semaphore",
        TIMED,
        "SemaphoreBuilder.tryAcquire(Duration)",
        t -> t.use(orBusy(t.semaphore().tryAcquire(t.waitTime()))));
    add(
        "semaphore",
        TIMED,
        "SemaphoreBuilder.acquireAsync(Duration)",
        t -> t.use(receive(t, t.semaphore().acquireAsync(t.waitTime()))));
    add(
        "semaphore",
        TIMED,
        "SemaphoreBuilder.runAsync(Duration,Task) SemaphoreBuilder.callAsync(Duration,Computation)",
        t -> runAsync(t, work -> t.semaphore().runAsync(t.waitTime(), work)));
    add(
        "election",
        NO_WAIT,
        "Election.tryCampaign()",
        t -> t.use(orBusy(t.election().tryCampaign())));
    add(
        "election",
        TIMED,
        "Election.campaign(Duration)",
        t -> t.use(t.election().campaign(t.waitTime())));
    add("election", ENDLESS, "Election.run(Task)", t -> t.election().run(t::workUnder));
    add("election", ENDLESS, "Election.start(Listener)", JavaDriverWays::campaignInBackground);
    add("once", NO_WAIT, "Once.tryClaim()", t -> t.use(orBusy(t.once().tryClaim())));
    add("once", NO_WAIT, "Once.claim()", t -> t.use(t.once().claim()));
    add("once", NO_WAIT, "Once.run(Task) Once.run(Duration,Task)", JavaDriverTask::runPeriod);
  }

  private static void locking(JavaDriverTask task, FencedLock lock, JavaDriverTask.Locking how)
      throws InterruptedException {
    task.useLock(lock, how, lock::grant, lock::unlock);
  }

  /** After an interrupt it cancels only a dependent future, unless the wait would never end. */
  private static Grant receive(JavaDriverTask task, CompletableFuture<Grant> future)
      throws InterruptedException {
    CompletableFuture<Grant> received = new CompletableFuture<>();
    CompletableFuture<?> dependent = future.thenAccept(received::complete);
    try {
      dependent.get();
      return received.join();
    } catch (InterruptedException e) {
      (task.waitTime().toMinutes() > 0 ? future : dependent).cancel(true);
      // The function may have begun before the cancellation.
      JavaDriver.start(() -> closeQuietly(received.join()));
      throw e;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    }
  }

  /** A cancelled future ends before its task, so the driver waits for the end of the grant. */
  private static void runAsync(
      JavaDriverTask task, Function<LockBuilder.Task, CompletableFuture<Void>> start)
      throws InterruptedException {
    CompletableFuture<Grant> begun = new CompletableFuture<>();
    CompletableFuture<Void> future =
        start.apply(grant -> {
          if (begun.complete(grant)) {
            task.workUnder(grant);
          }
        });
    try {
      future.get();
    } catch (InterruptedException e) {
      future.cancel(true);
      while (!begun.cancel(true) && !begun.join().remaining().isZero()) {
        Thread.sleep(5);
      }
      throw e;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    }
  }

  private static void closeQuietly(Grant grant) {
    try {
      grant.close();
    } catch (LockstepException ignored) {
      // The runner checks that nothing stays held.
    }
  }

  private static void campaignInBackground(JavaDriverTask task) {
    CompletableFuture<Optional<Throwable>> end = new CompletableFuture<>();
    Candidacy.Listener listener =
        new Candidacy.Listener() {
          @Override
          public void elected(Candidacy.Term term) {
            task.workUnder(term.leadership());
            end.complete(Optional.empty());
          }

          @Override
          public void revoked() {}

          @Override
          public void failed(Throwable error) {
            end.complete(Optional.of(error));
          }
        };
    Candidacy candidacy = task.election().start(listener);
    Throwable failure = end.join().orElse(null);
    candidacy.close();
    if (failure != null) {
      throw failure instanceof RuntimeException cause ? cause : new IllegalStateException(failure);
    }
  }
}
