package io.lockstep.client.internal;

import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Page;
import java.util.List;
import java.util.Optional;

/** A page of keys that can request the next one. */
final class KeyPage implements Page {
  private final Range range;
  private final Json body;
  private final List<KeyValue> items;

  /** The keys with a prefix, in pages of at most {@code limit} keys. */
  record Range(Api api, Bytes prefix, int limit) {
    Operation<KeyPage> first(RequestOption consistency) {
      return read(consistency.addTo(request()));
    }

    private Request request() {
      return KeyJson.request(Request::get, "/v1/kv/", prefix)
          .query("prefix", true)
          .query("limit", limit);
    }

    private Operation<KeyPage> read(Request request) {
      return new Operation<>(request, response -> new KeyPage(this, response.json()));
    }
  }

  private KeyPage(Range range, Json body) {
    this.range = range;
    this.body = body;
    this.items = KeyJson.items(body);
  }

  @Override
  public List<KeyValue> items() {
    return items;
  }

  @Override
  public long revision() {
    return body.number("revision");
  }

  @Override
  public long count() {
    return body.number("count");
  }

  @Override
  public Optional<Page> next() {
    return following().map(operation -> operation.call(range.api()));
  }

  /** Returns the read of the next page, if there is one. */
  Optional<Operation<KeyPage>> following() {
    if (!body.flag("more")) {
      return Optional.empty();
    }
    // The state of a revision is the same on every node, so the leader need not confirm the read.
    Request request = range.request().query("consistency", "stale");
    request.query("at_revision", revision());
    if (body.has("next")) {
      request.query("after", body.text("next"));
    } else {
      request.query("after_b64", body.text("next_b64"));
    }
    return Optional.of(range.read(request));
  }
}
