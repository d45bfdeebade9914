package io.lockstep.client.internal;

import io.lockstep.client.LockstepException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A request with the conversion of its response, for a blocking or an asynchronous call. */
final class Operation<T> {
  private final Request request;
  private final Function<Response, T> convert;
  private final @Nullable String expectedCode;

  Operation(Request request, Function<Response, T> convert) {
    this(request, null, convert);
  }

  /** Creates an operation that also converts the error response with this code to a result. */
  Operation(Request request, @Nullable String expectedCode, Function<Response, T> convert) {
    this.request = request;
    this.expectedCode = expectedCode;
    this.convert = convert;
  }

  T call(Api api) {
    try {
      return convert.apply(api.call(request));
    } catch (LockstepException e) {
      return recover(e);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // A cancellation cannot fail.
  CompletableFuture<T> callAsync(Api api) {
    CompletableFuture<Response> call = api.callAsync(request);
    CompletableFuture<T> result =
        call.handle((response, e) -> e == null ? convert.apply(response) : recover(e));
    // A call makes no further attempt after its cancellation.
    result.whenComplete((value, e) -> call.cancel(false));
    return result;
  }

  private T recover(Throwable failure) {
    if (failure instanceof LockstepException refusal && expectedCode != null) {
      return convert.apply(Problems.responseWithCode(refusal, expectedCode));
    }
    throw failure instanceof RuntimeException e ? e : new CompletionException(failure);
  }
}
