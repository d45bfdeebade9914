package io.lockstep.cli.etcd;

import io.lockstep.client.ApiStream;
import io.lockstep.client.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A watch of a range of etcd, which continues on a new connection when one breaks. */
final class ChangeStream implements AutoCloseable {
  private final Gateway etcd;
  private final KeyRange range;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private @Nullable ApiStream response;
  private long revision;
  private boolean canceled;
  private boolean established;

  /** Watches the changes after {@code revision}. */
  ChangeStream(Gateway etcd, KeyRange range, long revision) {
    this.etcd = etcd;
    this.range = range;
    this.revision = revision;
  }

  /** Whether etcd has ended the watch after it began: changes may be missing. */
  boolean isCanceled() {
    return canceled;
  }

  /** Returns the next events, or none if no complete message arrives within {@code wait}. */
  List<Json> poll(Duration wait) throws InterruptedException {
    ApiStream open = response;
    if (open == null) {
      Json create = range.message().put("start_revision", Long.toString(revision + 1));
      open = etcd.open("watch", Json.object().put("create_request", create));
      response = open;
      established = false;
    }
    byte[] bytes;
    try {
      bytes = open.read(wait);
    } catch (SocketTimeoutException idle) {
      return List.of();
    } catch (IOException broken) {
      bytes = null;
    }
    if (bytes != null) {
      return split(bytes);
    }
    if (!established) {
      throw etcd.failure(GatewayException.UNAVAILABLE, "the watch ended before it began");
    }
    close();
    return List.of();
  }

  private List<Json> split(byte[] bytes) {
    List<Json> events = new ArrayList<>();
    int start = 0;
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] == '\n') {
        line.write(bytes, start, i - start);
        events.addAll(eventsOf(etcd.parse(line.toByteArray()).get("result")));
        line.reset();
        start = i + 1;
      }
    }
    line.write(bytes, start, bytes.length - start);
    return events;
  }

  /** A message with an error has no result. The end of the stream follows it. */
  private List<Json> eventsOf(Json result) {
    established |= result.flag("created");
    canceled |= result.flag("canceled");
    if (result.flag("created") && canceled) {
      throw etcd.failure(
          GatewayException.UNKNOWN, "the watch failed: " + result.text("cancel_reason", ""));
    }
    List<Json> events = result.list("events");
    if (!events.isEmpty()) {
      revision = Gateway.number(events.get(events.size() - 1).get("kv"), "mod_revision");
    }
    return events;
  }

  @Override
  public void close() {
    if (response != null) {
      response.close();
      response = null;
    }
    line.reset();
  }
}
