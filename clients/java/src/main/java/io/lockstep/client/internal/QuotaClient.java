package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Quotas;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Sends the requests for quotas and usage. */
record QuotaClient(Api api) implements Quotas {
  private static final String PREFIXES = "/v1/quotas/prefixes/";
  private static final String USERS = "/v1/quotas/users/";

  @Override
  public void setForPrefix(String prefix, Map<Limit, Long> limits) {
    set(PREFIXES + Request.escape(prefix), limits);
  }

  @Override
  public void setForUser(String user, Map<Limit, Long> limits) {
    set(USERS + Request.escape(user), limits);
  }

  private void set(String path, Map<Limit, Long> limits) {
    Json body = Json.object();
    limits.forEach((limit, max) -> body.put(fieldOf(limit), max));
    api.call(Request.put(path).body(body).retry(ApiRequest.Retry.REPEATABLE));
  }

  @Override
  public void removeForPrefix(String prefix) {
    remove(PREFIXES + Request.escape(prefix));
  }

  @Override
  public void removeForUser(String user) {
    remove(USERS + Request.escape(user));
  }

  private void remove(String path) {
    try {
      api.call(Request.delete(path).retry(ApiRequest.Retry.REPEATABLE));
    } catch (LockstepException e) {
      if (!e.code().equals("name-not-found")) {
        throw e;
      }
    }
  }

  @Override
  public Report list() {
    return report(api.call(Request.get("/v1/quotas")).json());
  }

  @Override
  public Report usage(String prefix) {
    return report(api.call(Request.get("/v1/usage").query("prefix", prefix)).json());
  }

  /** Reads the response to {@code GET /v1/usage} or {@code GET /v1/quotas}. */
  private static Report report(Json json) {
    return new Report(rows(json.list("prefixes"), "prefix"), rows(json.list("users"), "user"));
  }

  private static List<Usage> rows(List<Json> rows, String nameField) {
    return rows.stream().map(row -> usageOf(row, nameField)).toList();
  }

  private static Usage usageOf(Json row, String nameField) {
    return new Usage(KeyJson.name(row, nameField), numbers(row), numbers(row.get("quota")));
  }

  private static Map<Limit, Long> numbers(Json json) {
    Map<Limit, Long> numbers = new EnumMap<>(Limit.class);
    for (Limit limit : Limit.values()) {
      if (json.isObject() && json.has(fieldOf(limit))) {
        numbers.put(limit, json.number(fieldOf(limit)));
      }
    }
    return Collections.unmodifiableMap(numbers);
  }

  private static String fieldOf(Limit limit) {
    return limit.name().toLowerCase(Locale.ROOT);
  }
}
