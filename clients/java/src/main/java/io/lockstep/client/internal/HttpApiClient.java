package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiResponse;
import io.lockstep.client.ApiStream;
import io.lockstep.client.ApiWatch;
import io.lockstep.client.ClientSettings;
import io.lockstep.client.HttpApi;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Checks the requests that a program has built, and sends them. */
record HttpApiClient(Api api) implements HttpApi {
  /** Longer times could overflow a deadline in nanoseconds. */
  private static final Duration TIME_MAX = Duration.ofDays(3_650);

  @Override
  public ClientSettings settings() {
    return api.settings();
  }

  @Override
  public ApiResponse call(ApiRequest request) {
    return api.call(checked(request));
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // A cancellation cannot fail.
  public CompletableFuture<ApiResponse> callAsync(ApiRequest request) {
    CompletableFuture<Response> call = api.callAsync(checked(request));
    CompletableFuture<ApiResponse> result = call.thenApply(response -> response);
    result.whenComplete((response, failure) -> call.cancel(false));
    return result;
  }

  @Override
  public ApiStream open(ApiRequest request) throws InterruptedException {
    Request own = checked(request);
    if (own.retry == ApiRequest.Retry.KEYED) {
      throw new IllegalArgumentException(
          "A stream has no idempotency key. Choose another rule for its retries.");
    }
    return api.open(own);
  }

  @Override
  public ApiWatch watch(ApiWatch.Target target) throws InterruptedException {
    return ResumingWatch.open(api, target);
  }

  private Request checked(ApiRequest request) {
    if (!(request instanceof Request own)) {
      throw new IllegalArgumentException("Create requests with the static methods of ApiRequest.");
    }
    for (String header : own.headers.keySet()) {
      if (header.equalsIgnoreCase("Request-Timeout")) {
        throw new IllegalArgumentException("The client sets Request-Timeout. Use timeout instead.");
      }
      if (header.equalsIgnoreCase("Authorization") && api.settings().hasToken()) {
        throw new IllegalArgumentException(
            "The client's auth token would replace your Authorization. Use a client without an auth"
                + " token.");
      }
      if (own.retry == ApiRequest.Retry.KEYED && header.equalsIgnoreCase("Idempotency-Key")) {
        throw new IllegalArgumentException(
            "The rule KEYED would replace your Idempotency-Key. Choose REPEATABLE.");
      }
    }
    checkTime(own.wait);
    checkTime(own.timeout);
    checkTime(own.attemptTimeout);
    return own;
  }

  private static void checkTime(@Nullable Duration time) {
    if (time != null && (time.isNegative() || time.compareTo(TIME_MAX) > 0)) {
      throw new IllegalArgumentException("A wait or timeout must be between 0 and 10 years.");
    }
  }
}
