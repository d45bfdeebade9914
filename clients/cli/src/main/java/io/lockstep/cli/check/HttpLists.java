package io.lockstep.cli.check;

import io.lockstep.client.Json;
import io.lockstep.linearizability.ListTransaction;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Lists under keys of the HTTP API. It reads them in a transaction, a range, or pages of a range.
 */
public final class HttpLists implements ListStore {
  /** A response; {@code body} is null unless the request has succeeded. */
  public record Reply(@Nullable Json body, boolean mayBeApplied) {}

  /** Sends a POST, or a GET if {@code body} is null. */
  public interface Sender {
    Reply send(String path, Map<String, Object> query, @Nullable Json body);
  }

  private final Sender reader;
  private final Sender writer;
  private final @Nullable String lease;
  private final Random random;

  /** {@code lease} gets the keys; null for none. */
  public HttpLists(Sender reader, Sender writer, @Nullable String lease, Random random) {
    this.reader = reader;
    this.writer = writer;
    this.lease = lease;
    this.random = random;
  }

  @Override
  public @Nullable Map<String, String> read(String folder, List<String> keys) {
    int form = random.nextInt(4);
    if (form < 2) {
      return readRange(folder, form == 0 ? KEYS.size() : 2);
    }
    List<Json> gets = keys.stream().map(key -> Json.object().put("get", folder + key)).toList();
    Json done = reader.send("/v1/txn", Map.of(), Json.object().put("then", gets)).body;
    if (done == null) {
      return null;
    }
    Map<String, String> texts = new TreeMap<>();
    for (int i = 0; i < keys.size(); i++) {
      texts.put(keys.get(i), done.list("results").get(i).text("value", ""));
    }
    return texts;
  }

  private @Nullable Map<String, String> readRange(String folder, int limit) {
    Map<String, String> texts = ListStore.missing(KEYS);
    Map<String, Object> query = new TreeMap<>(Map.of("prefix", true, "limit", limit));
    while (true) {
      Json page = reader.send(Endpoint.path(folder), query, null).body;
      if (page == null) {
        return null;
      }
      for (Json item : page.list("items")) {
        texts.put(item.text("key").substring(folder.length()), item.text("value"));
      }
      if (!page.flag("more")) {
        return texts;
      }
      query.putIfAbsent("at_revision", page.number("revision"));
      query.put("after", page.text("next"));
    }
  }

  @Override
  public ListTransaction.Outcome write(String folder, ListTransaction planned) {
    Json conditions = Json.array();
    planned
        .reads()
        .forEach((key, list) -> {
          Json condition = Json.object().put("key", folder + key);
          conditions.add(
              list.isEmpty()
                  ? condition.put("exists", false)
                  : condition.put("value", ListStore.textOf(list)));
        });
    Json puts = Json.array();
    for (String key : planned.appends()) {
      puts.add(
          Json.object()
              .put("put", folder + key)
              .put("value", ListStore.textOf(planned.after(key)))
              .put("lease", lease));
    }
    Reply reply =
        writer.send(
            "/v1/txn",
            Map.of(),
            Json.object().put("if", conditions).put("then", puts).put("else", List.of()));
    if (reply.body == null) {
      return reply.mayBeApplied ? ListTransaction.Outcome.UNKNOWN : ListTransaction.Outcome.REFUSED;
    }
    return reply.body.text("branch").equals("then")
        ? ListTransaction.Outcome.COMMITTED
        : ListTransaction.Outcome.REFUSED;
  }
}
