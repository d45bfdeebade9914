package io.lockstep.system.faults;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.cli.check.HttpLists;
import io.lockstep.cli.check.ListStore;
import io.lockstep.client.Json;
import io.lockstep.linearizability.ListTransaction;
import io.lockstep.linearizability.ListTransaction.Outcome;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** The keys of {@link HttpLists}, through etcd's API. */
record EtcdLists(HttpLists.Sender sender, Random random) implements ListStore {
  @Override
  public @Nullable Map<String, String> read(String folder, List<String> keys) {
    if (random.nextBoolean()) {
      return readPages(folder);
    }
    List<Json> ranges =
        keys.stream().map(key -> Json.object().put("request_range", of(folder + key))).toList();
    Json done = sender.send("/v3/kv/txn", Map.of(), Json.object().put("success", ranges)).body();
    if (done == null) {
      return null;
    }
    Map<String, String> texts = ListStore.missing(keys);
    done.list("responses").forEach(one -> collect(folder, one.get("response_range"), texts));
    return texts;
  }

  /** Reads as Kubernetes does: each further page at the revision of the first. */
  private @Nullable Map<String, String> readPages(String folder) {
    Map<String, String> texts = ListStore.missing(KEYS);
    Json range =
        of(folder).put("range_end", encode(folder + "z")).put("limit", 2 + random.nextInt(4));
    while (true) {
      Json page = sender.send("/v3/kv/range", Map.of(), range).body();
      if (page == null) {
        return null;
      }
      collect(folder, page, texts);
      if (!page.flag("more")) {
        return texts;
      }
      range.fields().putIfAbsent("revision", page.get("header").get("revision"));
      range.put("key", encode(decode(page.list("kvs").getLast().text("key")) + '\0'));
    }
  }

  private static void collect(String folder, Json range, Map<String, String> texts) {
    for (Json item : range.list("kvs")) {
      texts.put(decode(item.text("key")).substring(folder.length()), decode(item.text("value")));
    }
  }

  @Override
  public Outcome write(String folder, ListTransaction planned) {
    Json compares = Json.array();
    planned
        .reads()
        .forEach((key, list) ->
            compares.add(
                list.isEmpty()
                    ? of(folder + key).put("target", "CREATE").put("create_revision", 0)
                    : of(folder + key)
                        .put("target", "VALUE")
                        .put("value", encode(ListStore.textOf(list)))));
    Json puts = Json.array();
    for (String key : planned.appends()) {
      puts.add(
          Json.object()
              .put(
                  "request_put",
                  of(folder + key).put("value", encode(ListStore.textOf(planned.after(key))))));
    }
    HttpLists.Reply reply =
        sender.send(
            "/v3/kv/txn", Map.of(), Json.object().put("compare", compares).put("success", puts));
    if (reply.body() == null) {
      return reply.mayBeApplied() ? Outcome.UNKNOWN : Outcome.REFUSED;
    }
    return reply.body().flag("succeeded") ? Outcome.COMMITTED : Outcome.REFUSED;
  }

  private static Json of(String key) {
    return Json.object().put("key", encode(key));
  }

  private static String encode(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  private static String decode(String text) {
    return new String(Base64.getDecoder().decode(text), UTF_8);
  }
}
