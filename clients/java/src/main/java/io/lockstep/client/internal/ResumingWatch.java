package io.lockstep.client.internal;

import io.lockstep.client.ApiWatch;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Continues a watch across connections and nodes. */
final class ResumingWatch implements ApiWatch {
  /** A node that is in contact with the majority sends a frame at least every 5 s. */
  static final Duration SILENCE_MAX = Duration.ofSeconds(7);

  /** The position of a watch that starts at the present revision. */
  private static final long NOW = -1;

  /** The position of a watch that needs the whole state. */
  private static final long INITIAL = -2;

  private final Api api;
  private final Target target;
  private final @Nullable String lease;
  private volatile @Nullable ResponseStream stream;
  private volatile boolean closed;

  /** The revision up to which the reader has every change, or NOW or INITIAL. */
  private long position;

  private @Nullable String cluster;
  private @Nullable String epoch;
  private @Nullable String resetReason;
  private @Nullable Long overQuotaSince;
  private boolean outageLogged;

  /** The moves of the client before the present connection. */
  private int moves;

  private Json stateItems = Json.array();

  private ResumingWatch(Api api, Target target, @Nullable String lease) {
    this.api = api;
    this.target = target;
    this.lease = lease;
    this.position = target.initial() ? INITIAL : target.from() == 0 ? NOW : target.from() - 1;
  }

  /** Opens a watch. Only this first connection fails if the cluster is unreachable. */
  static ResumingWatch open(Api api, Target target) throws InterruptedException {
    ResumingWatch watch = new ResumingWatch(api, target, null);
    watch.connect();
    return watch;
  }

  /** Returns a watch that connects at its first read. A lease limits it to that lease's events. */
  static ResumingWatch unconnected(Api api, Target target, @Nullable String lease) {
    return new ResumingWatch(api, target, lease);
  }

  @Override
  public Json next() throws InterruptedException {
    return next(() -> {});
  }

  /**
   * Returns the next frame. It runs {@code beforeWait} before each step that may block for long.
   */
  Json next(Runnable beforeWait) throws InterruptedException {
    while (true) {
      if (closed || api.isClosed()) {
        close();
        throw closedError();
      }
      if (resetReason != null) {
        Json reset = Json.object().put("event", "reset").put("reason", resetReason);
        resetReason = null;
        return reset;
      }
      ResponseStream current = stream;
      if (current == null) {
        beforeWait.run();
        reconnect();
        continue;
      }
      if (position >= 0 && moves != api.mover.moves()) {
        disconnect(current);
        continue;
      }
      Json frame = read(current, beforeWait);
      if (frame != null) {
        return frame;
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    ResponseStream current = stream;
    if (current != null) {
      current.close();
    }
  }

  static LockstepException closedError() {
    return new LockstepException(
        "closed", Outcome.NOT_APPLIED, "The watch or its client is closed. Open a new one.");
  }

  private void reconnect() throws InterruptedException {
    try {
      connect();
      overQuotaSince = null;
      outageLogged = false;
    } catch (LockstepException e) {
      boolean temporary =
          Failures.isTemporary(e) || e.status() >= 500 || e.status() == 408 || e.status() == 429;
      if (!temporary || staysOverQuota(e)) {
        throw e;
      }
      if (!outageLogged) {
        outageLogged = true;
        api.log.warn("A watch cannot connect, and keeps trying. " + e.getMessage());
      }
      pauseBriefly();
      if (!closed) {
        api.pause(Duration.ofNanos(api.outage.nextPause()));
      }
    }
  }

  /**
   * Whether the user's limit on watches has refused this one for a whole timeout. A shorter refusal
   * is normal, because the node may still count the previous connection.
   */
  private boolean staysOverQuota(LockstepException refusal) {
    if (!refusal.code().equals("user-quota-exceeded")) {
      return false;
    }
    long now = api.settings().clock().nanos();
    long since = overQuotaSince == null ? now : overQuotaSince;
    overQuotaSince = since;
    return now - since >= api.settings().timeout().toNanos();
  }

  private void connect() throws InterruptedException {
    moves = api.mover.moves();
    ResponseStream opened;
    try {
      opened = api.open(request());
    } catch (LockstepException e) {
      if (e.status() == 410 && !Failures.isTemporary(e) && position >= 0) {
        reset(e.code());
      } else {
        throw e;
      }
      return;
    }
    stream = opened;
    if (position >= 0 && cluster == null && startsInTheFuture(opened)) {
      disconnect(opened);
      reset("cluster-mismatch");
      return;
    }
    stateItems = Json.array();
    if (position < 0 || cluster == null) {
      cluster = opened.header("Lockstep-Cluster").orElse(null);
      epoch = opened.header("Lockstep-Epoch").orElse(null);
    }
    if (position == NOW) {
      position = Long.parseLong(opened.header("Lockstep-Revision").orElseThrow(this::notLockstep));
    }
  }

  /**
   * Whether the program's revision is from another cluster. A node would wait for it in silence.
   * The node may only be behind, so a linearizable read decides, which needs no permission.
   */
  private boolean startsInTheFuture(ResponseStream opened) throws InterruptedException {
    try {
      return opened
              .header("Lockstep-Revision")
              .filter(r -> Long.parseLong(r) < position)
              .isPresent()
          && api.callInterruptibly(Request.get("/v1/auth")).revision() < position;
    } catch (InterruptedException | RuntimeException e) {
      disconnect(opened);
      throw e;
    }
  }

  private Request request() {
    Request request =
        KeyJson.request(Request::get, "/v1/watch/", target.name())
            .header("Accept", "application/x-ndjson")
            .query("kind", target.kind())
            .query("lease", lease)
            .query("prefix", target.prefix())
            .query("previous", target.previous() ? true : null);
    if (position == INITIAL) {
      request.query("initial", true);
    } else if (position != NOW) {
      request.query("from", position + 1).query("cluster", cluster).query("epoch", epoch);
    }
    return request;
  }

  /** Reads one line. Returns null if it is not for the reader, or if the connection has ended. */
  private @Nullable Json read(ResponseStream current, Runnable beforeWait)
      throws InterruptedException {
    byte[] line;
    try {
      line = current.readLine(SILENCE_MAX, beforeWait);
    } catch (IOException e) {
      if (!closed) {
        api.connections.closeStale(System.nanoTime(), Sockets.Purpose.CALL);
      }
      line = null;
    }
    if (line == null) {
      leaveNode(current, "a watch lost its connection");
      pauseBriefly();
      return null;
    }
    Json frame;
    try {
      frame = Json.parse(line);
    } catch (IllegalArgumentException e) {
      throw notLockstep();
    }
    if (frame.text("event").equals("change")) {
      // The first change can be older than the revision in the response's header.
      position = frame.number("revision");
      return frame;
    }
    beforeWait.run();
    return handle(current, frame);
  }

  /** Handles a frame that is no change. */
  private @Nullable Json handle(ResponseStream current, Json frame) throws InterruptedException {
    switch (frame.text("event")) {
      case "progress" -> {
        if (position != INITIAL) {
          position = Math.max(position, frame.number("revision"));
          return frame;
        }
      }
      case "state" -> frame.list("items").forEach(stateItems::add);
      case "synced" -> {
        position = frame.number("revision");
        Json state = Json.object().put("event", "state").put("revision", position);
        state.put("items", stateItems);
        stateItems = Json.array();
        return state;
      }
      case "gap" -> {
        disconnect(current);
        reset("compacted");
      }
      case "diverged" -> {
        leaveNode(current, "its state has diverged");
        reset("diverged");
      }
      case "goodbye" -> {
        leaveNode(current, "it ended a watch");
        api.pause(Duration.ofMillis(frame.number("retry_ms", 0)));
      }
      case "denied" -> {
        LockstepException denial = denied(frame);
        if (denial.status() != 401 || !api.credentials.areRenewable()) {
          throw denial;
        }
        // The next connection has renewed credentials, or fails for good.
        disconnect(current);
        pauseBriefly();
      }
      default -> {
        // A newer node may send frames that this client does not need.
      }
    }
    return null;
  }

  /** Starts again with the whole state. A reader that already waits for it needs no notice. */
  private void reset(String reason) {
    if (position != INITIAL) {
      resetReason = reason;
      position = INITIAL;
    }
  }

  private void leaveNode(ResponseStream current, String reason) {
    disconnect(current);
    if (!closed) {
      api.failOver(current, reason);
    }
  }

  private void disconnect(ResponseStream current) {
    current.close();
    stream = null;
  }

  /** Keeps the watch from spinning, and spreads the clients of a failed node over time. */
  private void pauseBriefly() throws InterruptedException {
    if (!closed) {
      api.pause(Duration.ofMillis(ThreadLocalRandom.current().nextLong(50, 250)));
    }
  }

  private static LockstepException denied(Json frame) {
    String code = frame.text("code");
    String message = "The watch has ended: " + Problems.describe(frame) + ".";
    return new LockstepException(
        code, Outcome.NOT_APPLIED, code.equals("forbidden") ? 403 : 401, message, null);
  }

  private LockstepException notLockstep() {
    close();
    return new LockstepException(
        "bad-response",
        Outcome.NOT_APPLIED,
        "The response is not a watch. Check that the endpoint is a Lockstep node.");
  }
}
