package io.lockstep.client;

import java.util.concurrent.CompletableFuture;

/**
 * Calls any route of the HTTP API with the client's credentials, timeout, retries and failover. Use
 * it for the routes and fields that have no typed call. The client neither renews nor releases a
 * lease or grant that you create here.
 *
 * <p>A status of 300 or more causes a {@link LockstepException}, which has the response.
 */
public interface HttpApi {
  /** Returns the settings of the client. */
  ClientSettings settings();

  /**
   * Makes a call whose response has at most 64 MiB. An interrupt causes the code {@code
   * interrupted} and stays set.
   */
  ApiResponse call(ApiRequest request);

  /**
   * Makes a call on another thread. The timeout includes the wait for that thread. A cancellation
   * prevents further attempts.
   */
  CompletableFuture<ApiResponse> callAsync(ApiRequest request);

  /**
   * Retries until the headers of a successful response arrive. The caller closes the stream.
   *
   * @throws IllegalArgumentException if the rule for retries is {@link ApiRequest.Retry#KEYED}
   */
  ApiStream open(ApiRequest request) throws InterruptedException;

  /** Watches objects of any kind. Only the first connection fails if the cluster is unreachable. */
  ApiWatch watch(ApiWatch.Target target) throws InterruptedException;
}
