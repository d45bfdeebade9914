package io.lockstep.client.internal;

import io.lockstep.client.Addition;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import io.lockstep.client.Condition;
import io.lockstep.client.Consistency;
import io.lockstep.client.Grant;
import io.lockstep.client.History;
import io.lockstep.client.Json;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KeyValues;
import io.lockstep.client.Page;
import io.lockstep.client.PutOption;
import io.lockstep.client.Revert;
import io.lockstep.client.Transaction;
import io.lockstep.client.TransactionResult;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Sends the requests for keys, counters and transactions. */
final class KeyClient implements KeyValues {
  private static final String KEYS = "/v1/kv/";
  private static final String NOT_FOUND = "key-not-found";
  private static final int PAGE_KEYS_MAX = 10_000;
  private static final int PREVIEWED_KEYS_MAX = 1_000;

  private final Api api;
  private final RequestOption consistency;
  private final Condition[] viewGuards;

  KeyClient(Api api, Consistency consistency, Condition... viewGuards) {
    this.viewGuards = viewGuards;
    this.api = api;
    this.consistency = RequestOption.of(consistency);
  }

  @Override
  public KeyValues withConsistency(Consistency other) {
    return new KeyClient(api, other, viewGuards);
  }

  @Override
  public KeyValues guardedBy(Grant grant) {
    return new KeyClient(api, consistency, withViewGuards(Condition.ifHeld(grant)));
  }

  @Override
  public List<KeyValue> list(Bytes prefix) {
    List<KeyValue> items = new ArrayList<>();
    Optional<Page> page = Optional.of(page(prefix, PAGE_KEYS_MAX));
    for (; page.isPresent(); page = page.get().next()) {
      items.addAll(page.get().items());
    }
    return List.copyOf(items);
  }

  @Override
  public CompletableFuture<List<KeyValue>> listAsync(Bytes prefix) {
    KeyPage.Range range = new KeyPage.Range(api, prefix, PAGE_KEYS_MAX);
    return collect(range.first(consistency), new ArrayList<>());
  }

  @Override
  public Page page(Bytes prefix, int limit) {
    return new KeyPage.Range(api, prefix, limit).first(consistency).call(api);
  }

  @Override
  public History history(Bytes key) {
    return new HistoryRequest(api, consistency, key);
  }

  @Override
  public Revert previewRevert(Bytes prefix, long toRevision) {
    RequestOption to = RequestOption.parameter("to_revision", toRevision);
    return preview(prefix, to);
  }

  @Override
  public Revert previewRevert(Bytes prefix, Instant toTime) {
    RequestOption to = RequestOption.parameter("to_time", toTime.truncatedTo(ChronoUnit.MILLIS));
    return preview(prefix, to);
  }

  @Override
  public Optional<KeyValue> get(Bytes key) {
    return getOperation(key).call(api);
  }

  @Override
  public CompletableFuture<Optional<KeyValue>> getAsync(Bytes key) {
    return getOperation(key).callAsync(api);
  }

  @Override
  public long put(Bytes key, Bytes value, PutOption... options) {
    return putOperation(key, value, options).call(api);
  }

  @Override
  public CompletableFuture<Long> putAsync(Bytes key, Bytes value, PutOption... options) {
    return putOperation(key, value, options).callAsync(api);
  }

  @Override
  public Bytes update(Bytes key, Function<Optional<Bytes>, Bytes> function, Condition... guards) {
    return KeyUpdate.run(api, key, function, withViewGuards(guards));
  }

  @Override
  public boolean delete(Bytes key, Condition... conditions) {
    return deleteOperation(key, conditions).call(api);
  }

  @Override
  public CompletableFuture<Boolean> deleteAsync(Bytes key, Condition... conditions) {
    return deleteOperation(key, conditions).callAsync(api);
  }

  @Override
  public long deletePrefix(Bytes prefix, Condition... conditions) {
    return deletePrefixOperation(prefix, conditions).call(api);
  }

  @Override
  public CompletableFuture<Long> deletePrefixAsync(Bytes prefix, Condition... conditions) {
    return deletePrefixOperation(prefix, conditions).callAsync(api);
  }

  @Override
  public long add(String key, long delta, Condition... conditions) {
    return addOperation(key, delta, conditions).call(api);
  }

  @Override
  public OptionalLong addWithin(
      String key, long delta, long min, long max, Condition... conditions) {
    return addWithin(key, KeyJson.withBounds(Json.object(), delta, min, max), conditions);
  }

  @Override
  public long add(String key, long delta, Duration ttl, Condition... conditions) {
    Json body =
        Json.object().put("delta", Long.toString(delta)).put("ttl", Objects.requireNonNull(ttl));
    return new Operation<>(addition(key, body, conditions), KeyClient::sum).call(api);
  }

  @Override
  public OptionalLong addWithin(
      String key, long delta, long min, long max, Duration ttl, Condition... conditions) {
    Json body = KeyJson.withBounds(Json.object(), delta, min, max);
    return addWithin(key, body.put("ttl", Objects.requireNonNull(ttl)), conditions);
  }

  @Override
  public Addition tryAdd(
      String key, long delta, long min, long max, Duration ttl, Condition... conditions) {
    Json body = KeyJson.withBounds(Json.object(), delta, min, max);
    Request request = addition(key, body.put("ttl", Objects.requireNonNull(ttl)), conditions);
    return new Operation<>(request, "out-of-bounds", KeyClient::additionOf).call(api);
  }

  private static Addition additionOf(Response response) {
    long millis = isSuccess(response) ? 0 : response.json().number("expires_in_ms", 0);
    Optional<Duration> rest =
        millis == 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
    return new Addition(isSuccess(response), sum(response), rest);
  }

  private OptionalLong addWithin(String key, Json body, Condition[] conditions) {
    return new Operation<>(
            addition(key, body, conditions),
            "out-of-bounds",
            response -> isSuccess(response) ? OptionalLong.of(sum(response)) : OptionalLong.empty())
        .call(api);
  }

  @Override
  public CompletableFuture<Long> addAsync(String key, long delta, Condition... conditions) {
    return addOperation(key, delta, conditions).callAsync(api);
  }

  @Override
  public boolean touch(Bytes key) {
    return touchOperation(key).call(api);
  }

  @Override
  public CompletableFuture<Boolean> touchAsync(Bytes key) {
    return touchOperation(key).callAsync(api);
  }

  @Override
  public TransactionResult txn(Transaction transaction, Condition... guards) {
    return txnOperation(transaction, guards).call(api);
  }

  @Override
  public CompletableFuture<TransactionResult> txnAsync(
      Transaction transaction, Condition... guards) {
    return txnOperation(transaction, guards).callAsync(api);
  }

  private Revert preview(Bytes prefix, RequestOption to) {
    if (viewGuards.length > 0) {
      throw new UnsupportedOperationException(
          "A revert cannot depend on a grant. Call previewRevert without guardedBy.");
    }
    return new RevertPreview(api, prefix, to, PREVIEWED_KEYS_MAX);
  }

  private Condition[] withViewGuards(Condition... guards) {
    return Stream.concat(Stream.of(viewGuards), Stream.of(guards)).toArray(Condition[]::new);
  }

  private Request guarded(Request request, PutOption... options) {
    return RequestOption.addAll(request.conditions(viewGuards), options);
  }

  private CompletableFuture<List<KeyValue>> collect(Operation<KeyPage> read, List<KeyValue> items) {
    return read.callAsync(api)
        .thenCompose(page -> {
          items.addAll(page.items());
          return page.following()
              .map(next -> collect(next, items))
              .orElseGet(() -> CompletableFuture.completedFuture(List.copyOf(items)));
        });
  }

  private Operation<Optional<KeyValue>> getOperation(Bytes key) {
    return new Operation<>(
        consistency.addTo(KeyJson.request(Request::get, KEYS, key).batchable()),
        NOT_FOUND,
        response ->
            isSuccess(response)
                ? Optional.of(KeyJson.keyValue(response.json()))
                : Optional.empty());
  }

  private Operation<Long> putOperation(Bytes key, Bytes value, PutOption[] options) {
    Request request = KeyJson.request(Request::put, KEYS, key).body(value.toArray()).batchable();
    return new Operation<>(
        guarded(request, options), response -> response.json().number("revision"));
  }

  private Operation<Boolean> deleteOperation(Bytes key, Condition[] conditions) {
    Request request = KeyJson.request(Request::delete, KEYS, key).batchable();
    return new Operation<>(guarded(request, conditions), NOT_FOUND, KeyClient::isSuccess);
  }

  private Operation<Long> deletePrefixOperation(Bytes prefix, Condition[] conditions) {
    Request request = KeyJson.request(Request::delete, KEYS, prefix).query("prefix", true);
    return new Operation<>(
        guarded(request, conditions), response -> response.json().number("deleted"));
  }

  private Operation<Long> addOperation(String key, long delta, Condition[] conditions) {
    Json body = Json.object().put("delta", Long.toString(delta));
    return new Operation<>(addition(key, body, conditions), KeyClient::sum);
  }

  private Request addition(String key, Json body, Condition[] conditions) {
    Request request = Request.post("/v1/counters/" + Request.escape(key) + ":add").body(body);
    return guarded(request.batchable(), conditions);
  }

  private static long sum(Response response) {
    return Long.parseLong(response.json().text("value"));
  }

  private Operation<Boolean> touchOperation(Bytes key) {
    // The replay of a stored answer would not restart the time.
    Request request =
        KeyJson.request(Request::post, "/v1/touch/", key).retry(ApiRequest.Retry.REPEATABLE);
    return new Operation<>(guarded(request), NOT_FOUND, KeyClient::isSuccess);
  }

  private Operation<TransactionResult> txnOperation(Transaction transaction, Condition[] guards) {
    Json body =
        Json.object()
            .put("if", TransactionPart.toJson(transaction.comparisons()))
            .put("then", TransactionPart.toJson(transaction.thenSteps()));
    // Without "else" the status names the branch, also if the cluster stored only the outcome.
    if (!transaction.otherwiseSteps().isEmpty()) {
      body.put("else", TransactionPart.toJson(transaction.otherwiseSteps()));
    }
    return new Operation<>(
        guarded(Request.post("/v1/txn").body(body), guards),
        "conditions-false",
        response ->
            isSuccess(response)
                ? TransactionResponse.of(transaction, response)
                : TransactionResponse.comparisonsFailed(response));
  }

  private static boolean isSuccess(Response response) {
    return response.status() < 300;
  }
}
