package io.lockstep.sim;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.watch.WatchFormat;
import io.lockstep.frontend.watch.WatchInitialState;
import io.lockstep.frontend.watch.WatchOutput;
import io.lockstep.kv.KvView;
import io.lockstep.kv.watch.Selection;
import io.lockstep.raft.sim.Chance;
import io.lockstep.raft.sim.Simulation;
import io.lockstep.service.ReadCallback;
import io.lockstep.service.RequestRefusal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stream of a watch, from a node's hub to a client. Messages arrive in order after a delay,
 * which is long while the client does not read. The stream is full while too many bytes are in
 * transit.
 */
final class WatchConnection implements WatchOutput {
  private static final long WIRE_NANOS = 150_000;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Simulation simulation;
  private final Chance chance;
  private final SystemService service;
  private final Client client;
  private final int capacity;
  private final JsonWriter scratch = new JsonWriter(512);
  private final int node;
  private final StringBuilder line = new StringBuilder();
  private final boolean losesWhenFull;
  private Runnable whenDrained = () -> {};
  private Runnable whenDisconnected = () -> {};
  private boolean closed;
  private boolean full;
  private int bytesInTransit;
  private long lastArrival;

  /** The client that reads the stream. */
  interface Client {
    /** A message has arrived. */
    void received(WatchConnection connection, String frame);

    /** The node has ended the stream. */
    void ended(WatchConnection connection);

    /** Returns the time before which the client reads nothing. */
    long readsFrom();
  }

  /**
   * Creates a connection to {@code node}.
   *
   * @param client the client that reads the stream
   */
  WatchConnection(
      SystemWorkload workload, Chance chance, int node, SystemService service, Client client) {
    this.simulation = workload.simulation();
    this.chance = chance;
    this.node = node;
    this.service = service;
    this.client = client;
    this.capacity = (int) chance.between(1, 4_000);
    this.losesWhenFull = workload.bug() == SystemBug.FULL_STREAM_LOSES_FRAMES;
  }

  int node() {
    return node;
  }

  /** Returns the revision of a progress message, or a wrong one if that bug is planted. */
  long mark(@Nullable SystemBug bug, long reported) {
    return SystemBug.mark(bug, reported, service.view().revision());
  }

  boolean isOver() {
    return closed || service.isOver();
  }

  /** Requests the events after {@code revision}. */
  void open(Selection selection, long revision) {
    simulation.after(
        chance.delay(WIRE_NANOS),
        () ->
            service.onThread(coordinator -> {
              if (!closed) {
                service.hub().open(this, WatchFormat.LINES, selection, revision, null);
              }
            }));
  }

  /** Requests the present state of a topic and the later events. The node first confirms a read. */
  void openWithState(Selection selection, long timeoutNanos) {
    ReadCallback confirmation =
        new ReadCallback() {
          @Override
          public void current() {
            service.onThread(coordinator -> sendState(coordinator.view(), selection));
          }

          @Override
          public void refused(RequestRefusal refusal) {
            end();
          }
        };
    simulation.after(
        chance.delay(WIRE_NANOS),
        () ->
            service.onThread(
                coordinator -> coordinator.read(nanoTime() + timeoutNanos, confirmation)));
  }

  private void sendState(KvView view, Selection selection) {
    if (!closed) {
      WatchInitialState state = WatchInitialState.of(view, selection, (_, _) -> {}, List.of());
      service.hub().open(this, WatchFormat.LINES, selection, view.revision(), state);
    }
  }

  static JsonNode parse(String frame) {
    try {
      return JSON.readTree(frame);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("not valid JSON: " + frame, e);
    }
  }

  /** Disconnects the client. The node notices it later. */
  void disconnect() {
    if (!closed) {
      closed = true;
      simulation.after(
          chance.delay(20 * WIRE_NANOS), () -> service.onThread(known -> whenDisconnected.run()));
    }
  }

  @Override
  public void attach(Runnable drained, Runnable disconnected) {
    whenDrained = drained;
    whenDisconnected = disconnected;
  }

  @Override
  public void begin(WatchFormat format, long revision) {}

  @Override
  public boolean full() {
    full |= bytesInTransit >= capacity;
    return full && !losesWhenFull || closed;
  }

  @Override
  public JsonWriter json() {
    return scratch.clear();
  }

  @Override
  public void write(JsonWriter text) {
    write(Arrays.copyOf(text.array(), text.size()));
  }

  @Override
  public void write(byte[] bytes) {
    if (losesWhenFull && bytesInTransit >= capacity) {
      return;
    }
    bytesInTransit += bytes.length;
    String frame = new String(bytes, StandardCharsets.UTF_8);
    arrive(() -> {
      received(frame);
      consumed(bytes.length);
    });
  }

  /** Passes on each complete line, because a long one arrives in several parts. */
  private void received(String part) {
    line.append(part);
    for (int end = line.indexOf("\n"); end >= 0; end = line.indexOf("\n")) {
      String complete = line.substring(0, end);
      line.delete(0, end + 1);
      client.received(this, complete);
    }
  }

  @Override
  public void end() {
    arrive(() -> client.ended(this));
  }

  @Override
  public void abort() {
    end();
  }

  private void arrive(Runnable arrival) {
    long soonest = Math.max(client.readsFrom(), simulation.now() + chance.delay(WIRE_NANOS));
    lastArrival = Math.max(lastArrival + 1, soonest);
    simulation.at(lastArrival, arrival);
  }

  private void consumed(int bytes) {
    bytesInTransit -= bytes;
    if (full && bytesInTransit <= capacity / 2) {
      full = false;
      simulation.after(chance.delay(WIRE_NANOS), () -> service.onThread(known -> drained()));
    }
  }

  private void drained() {
    if (!closed) {
      whenDrained.run();
    }
  }

  @Override
  public long nanoTime() {
    return service.clock().nanoTime();
  }
}
