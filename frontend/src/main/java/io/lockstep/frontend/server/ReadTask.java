package io.lockstep.frontend.server;

import io.lockstep.service.ReadCallback;
import io.lockstep.service.RequestRefusal;
import org.jspecify.annotations.Nullable;

/**
 * Passes the result of a read or a wait to the event loop of its exchange. The result may arrive on
 * any thread.
 */
public abstract class ReadTask extends LoopTask implements ReadCallback {
  private final Exchange exchange;

  /** Set before the task is posted to the loop. */
  private @Nullable RequestRefusal refusal;

  public ReadTask(Exchange exchange) {
    this.exchange = exchange;
  }

  public final Exchange exchange() {
    return exchange;
  }

  @Override
  public final void current() {
    exchange.loop().post(this);
  }

  @Override
  public final void refused(RequestRefusal reason) {
    refusal = reason;
    exchange.loop().post(this);
  }

  @Override
  protected final void run() {
    if (!exchange.isOver()) {
      exchange.identity().identifyAgainIfRefused(); // The newer state may have the token.
      exchange.run(() -> answered(refusal));
    }
    ended();
  }

  /** Called on the loop at last, also if the client no longer waits. */
  protected void ended() {}

  /** Called on the loop if the client is still waiting. {@code refused} is null on success. */
  protected abstract void answered(@Nullable RequestRefusal refused);
}
