package io.lockstep.client.internal;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Passes the body of a response to a reader that waits with a timeout. The timeout of {@code
 * java.net.http} ends with the headers, and its own input stream can block forever.
 */
final class BodyQueue implements HttpResponse.BodySubscriber<BodyQueue> {
  private static final Object END = new Object();
  private static final int READ_AHEAD = 4;

  /** Byte arrays, followed by END or a Throwable. */
  private final BlockingQueue<Object> items = new LinkedBlockingQueue<>();

  private volatile Flow.@Nullable Subscription subscription;
  private volatile boolean complete;
  private volatile boolean cancelled;

  @Override
  public CompletionStage<BodyQueue> getBody() {
    return CompletableFuture.completedFuture(this);
  }

  @Override
  public void onSubscribe(Flow.Subscription source) {
    subscription = source;
    if (cancelled) {
      source.cancel();
    } else {
      source.request(READ_AHEAD);
    }
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    int size = 0;
    for (ByteBuffer buffer : buffers) {
      size += buffer.remaining();
    }
    ByteBuffer joined = ByteBuffer.allocate(size);
    for (ByteBuffer buffer : buffers) {
      joined.put(buffer);
    }
    items.add(joined.array());
  }

  @Override
  public void onError(Throwable failure) {
    items.add(failure);
  }

  @Override
  public void onComplete() {
    complete = true;
    items.add(END);
  }

  /** Returns the next bytes, or null at the end. */
  byte @Nullable [] take(Duration timeout) throws IOException, InterruptedException {
    Object item = items.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    if (item == null) {
      throw new HttpTimeoutException("the response stalled");
    }
    if (item instanceof byte[] bytes) {
      Flow.Subscription source = subscription;
      if (source != null && !complete) {
        source.request(1);
      }
      return bytes;
    }
    items.add(item);
    if (item instanceof Throwable failure) {
      throw new IOException("the connection closed during the response", failure);
    }
    return null;
  }

  void cancel() {
    if (complete) {
      return;
    }
    cancelled = true;
    items.add(new IOException("the client closed the response"));
    Flow.Subscription source = subscription;
    if (source != null) {
      source.cancel();
    }
  }
}
