package io.lockstep.sim;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.Topic;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.sim.Chance;
import io.lockstep.raft.sim.SimCluster;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.raft.sim.Simulation;
import io.lockstep.raft.sim.check.WatchCompleteness;
import io.lockstep.raft.sim.check.WatchCompleteness.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A client that watches through different nodes. When its stream or its node fails, it resumes at
 * another node after the last revision that it received. Sometimes it does not read for a while. It
 * reads the lines that the production code's hub writes.
 */
final class SystemWatcher implements WatchConnection.Client {
  private static final long MILLI = 1_000_000;
  private static final long TURN_NANOS = 15 * MILLI;
  private static final long PARKED_NANOS = 300 * MILLI;
  private static final String PROPERTY = "watches are complete and in order";

  private final SystemWorkload workload;
  private final Simulation simulation;
  private final Chance chance;
  private final @Nullable SystemBug bug;
  private final int number;
  private final Selection selection;
  private final Predicate<String> matches;
  private final List<WatchCompleteness.Watcher> ended = new ArrayList<>();
  private List<Frame> frames = new ArrayList<>();
  private long from;
  private long complete;
  private long readsFrom;
  private @Nullable WatchConnection stream;

  /** Creates a watcher; {@code number} selects what it watches. */
  SystemWatcher(SystemWorkload workload, int number, @Nullable SystemBug bug) {
    this.workload = workload;
    this.simulation = workload.simulation();
    this.chance = Chance.of(workload.cluster().settings().seed(), "watcher " + number);
    this.bug = bug;
    this.number = number;
    this.selection =
        switch (number % 3) {
          case 0 -> new Selection.KeyPrefix(Bytes.EMPTY);
          case 1 -> new Selection.KeyPrefix(Bytes.utf8("k" + chance.below(4)));
          default ->
              Feature.of(workload.cluster().settings().seed()).contains(Feature.ONCE)
                  ? new Selection.Prefix(Topic.ONCE, Bytes.utf8("work"))
                  : new Selection.Prefix(Topic.LOCK, Bytes.utf8("lock"));
        };
    this.matches = wanted(selection);
    // This revision is often in the future, so that the watch must wait for it.
    begin(chance.between(1, 40));
  }

  private static Predicate<String> wanted(Selection selection) {
    return switch (selection) {
      case Selection.KeyPrefix(Bytes prefix) -> text -> text.startsWith("key " + prefix.utf8());
      case Selection.Prefix(Topic topic, Bytes prefix) ->
          text -> text.startsWith(topic.name().toLowerCase(Locale.ROOT) + " " + prefix.utf8());
      case Selection.OneKey key -> throw new IllegalArgumentException("a watcher watches a prefix");
      case Selection.KeysIn keys ->
          throw new IllegalArgumentException("a watcher watches a prefix");
      case Selection.OfWorker one ->
          throw new IllegalArgumentException("a watcher watches a prefix");
      case Selection.One one -> throw new IllegalArgumentException("a watcher watches a prefix");
    };
  }

  /**
   * Returns an event as text, for comparing the events in the log with those that a watcher
   * received.
   */
  static String text(Event event) {
    return switch (event) {
      case Event.OfKey key -> {
        var current = key.current();
        String now =
            current == null ? "" : brief(current.value().utf8()) + " " + current.meta().version();
        yield "key " + key.key().utf8() + " " + lower(key.change().name()) + " " + now;
      }
      case Event.OfLock lock -> {
        String change = lower(lock.change().name());
        yield "lock "
            + lock.name().utf8()
            + " "
            + change
            + " "
            + lock.token()
            + " "
            + lock.queueLength();
      }
      case Event.OfNumber number ->
          lower(number.kind().name()) + " " + number.name().utf8() + " " + number.value();
      case Event.OfOnce once ->
          once(once.name().utf8(), once.change().name(), once.period().utf8(), once.token());
      case Event.OfShard shard ->
          "shard " + shard.group().utf8() + " " + lower(shard.change().name());
      case Event.OfNode _ -> throw new AssertionError("a watch has reported a node");
      case Event.OfMember member ->
          "member " + member.member() + " " + lower(member.change().name()) + " " + member.role();
      case Event.OfElection election ->
          "election " + election.name().utf8() + " " + lower(election.change().name());
      case Event.OfSemaphore semaphore ->
          "semaphore " + semaphore.name().utf8() + " " + lower(semaphore.change().name());
      case Event.OfLease lease -> "lease " + lease.lease() + " " + lease.end();
    };
  }

  private static String once(String name, String change, String period, long token) {
    return "once " + name + " " + lower(change) + " " + period + " " + token;
  }

  /** A run keeps the text of each event, so a large value appears as its length and hash. */
  private static String brief(String value) {
    return value.length() <= 1_000 ? value : value.length() + "#" + value.hashCode();
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  private static Frame frame(JsonNode line) {
    List<String> texts = new ArrayList<>();
    for (JsonNode event : line.required("events")) {
      texts.add(text(event));
    }
    return new Frame(line.required("revision").longValue(), texts);
  }

  private static String text(JsonNode event) {
    String type = event.required("type").textValue();
    if (event.has("lock")) {
      return "lock "
          + event.get("lock").textValue()
          + " "
          + type
          + " "
          + event.path("token").asLong(0)
          + " "
          + event.required("queue_length").longValue();
    }
    if (event.has("once")) {
      return once(
          event.get("once").textValue(),
          type,
          event.required("period").textValue(),
          event.required("token").longValue());
    }
    String now =
        event.has("value")
            ? brief(event.get("value").textValue()) + " " + event.required("version").longValue()
            : "";
    return "key " + event.required("key").textValue() + " " + type + " " + now;
  }

  private void begin(long revision) {
    from = revision;
    complete = revision - 1;
    frames = new ArrayList<>();
  }

  void start() {
    simulation.after(chance.delay(TURN_NANOS), this::turn);
  }

  /** Returns the revision up to which the watcher has received all events. */
  long complete() {
    return complete;
  }

  /** Throws a violation unless the watcher received what it should have. */
  void check(WatchCompleteness truth) {
    ended.forEach(truth::check);
    truth.check(soFar());
  }

  private WatchCompleteness.Watcher soFar() {
    return new WatchCompleteness.Watcher("w" + number, from, matches, frames, complete);
  }

  private void turn() {
    WatchConnection open = stream;
    // After all faults have ended, the watcher keeps its stream, which must then deliver all events
    // by itself.
    boolean reconnects = chance.oneIn(40) && !workload.cluster().isHealed();
    if (open == null || open.isOver() || !isCallable(open.node()) || reconnects) {
      open();
    }
    if (chance.oneIn(10)) {
      readsFrom = simulation.now() + chance.delay(PARKED_NANOS);
    }
    simulation.after(chance.delay(TURN_NANOS), this::turn);
  }

  /** A removed node reports nothing new, so the watcher changes to another one. */
  private boolean isCallable(int node) {
    SimCluster<AppliedResult> cluster = workload.cluster();
    return cluster.callable().contains(cluster.node(node));
  }

  private void open() {
    WatchConnection previous = stream;
    if (previous != null) {
      previous.disconnect();
    }
    stream = null;
    List<SimNode<AppliedResult>> callable = workload.cluster().callable();
    int node = callable.get(chance.below(callable.size())).index();
    if (workload.cluster().node(node).service() instanceof SystemService service) {
      long after = SystemBug.resumeAfter(bug, complete);
      simulation.trace().note(simulation.now(), node, "watch", number, after);
      WatchConnection opened = new WatchConnection(workload, chance, node, service, this);
      stream = opened;
      opened.open(selection, after);
    }
  }

  @Override
  public long readsFrom() {
    return readsFrom;
  }

  @Override
  public void ended(WatchConnection connection) {
    if (connection == stream) {
      stream = null;
    }
  }

  @Override
  public void received(WatchConnection connection, String text) {
    if (connection != stream) {
      return;
    }
    JsonNode line = WatchConnection.parse(text);
    String event = line.required("event").textValue();
    switch (event) {
      case "change" -> changed(connection, frame(line));
      case "progress", "goodbye" -> progressed(connection, line.required("revision").longValue());
      case "gap" -> lost(connection, line.required("oldest_revision").longValue());
      default -> workload.cluster().fail(PROPERTY, "unexpected message: " + text);
    }
  }

  private void changed(WatchConnection connection, Frame frame) {
    simulation
        .trace()
        .note(simulation.now(), connection.node(), "change", number, frame.revision());
    if (frame.revision() <= complete) {
      workload.cluster().fail(PROPERTY, frame + " after all up to " + complete + " was received");
    }
    frames.add(frame);
    complete = frame.revision();
  }

  private void progressed(WatchConnection connection, long reported) {
    long revision = connection.mark(bug, reported);
    complete = Math.max(complete, revision);
  }

  private void lost(WatchConnection connection, long oldest) {
    simulation.trace().note(simulation.now(), connection.node(), "gap", number, oldest);
    if (oldest <= complete + 1) {
      workload.cluster().fail(PROPERTY, "a gap at " + oldest + " misses nothing");
    }
    ended.add(soFar());
    begin(oldest);
    connection.disconnect();
    stream = null;
  }
}
