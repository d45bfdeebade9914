package io.lockstep.frontend.resource;

import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.LoopTask;
import io.lockstep.kv.command.Failure;
import io.lockstep.service.SubmissionCallback;
import io.lockstep.service.SubmissionResult;
import org.jspecify.annotations.Nullable;

/**
 * Passes the result of a submitted request to the event loop of its exchange. The result may arrive
 * on any thread.
 */
public abstract class AnswerTask extends LoopTask implements SubmissionCallback {
  private final Exchange exchange;
  private volatile @Nullable SubmissionResult result;

  protected AnswerTask(Exchange exchange) {
    this.exchange = exchange;
  }

  protected final Exchange exchange() {
    return exchange;
  }

  @Override
  public final void answer(SubmissionResult given) {
    result = given;
    exchange.loop().post(this);
  }

  @Override
  protected final void run() {
    SubmissionResult given = result;
    if (given != null) {
      // If the client has lost a permission, the exchange ends here, and a grant is given back.
      exchange.isStillAllowed();
      arrived(given);
    }
  }

  /** Called on the loop, even if the exchange has ended. */
  protected void arrived(SubmissionResult given) {
    if (exchange.isOver()) {
      undelivered(given);
    } else if (given instanceof SubmissionResult.Done done
        && done.applied().result() instanceof Failure.Forbidden) {
      exchange.run(() -> exchange.identity().unlessTokenIsRefused(() -> answered(given)));
    } else {
      exchange.run(() -> answered(given));
    }
  }

  /** Called on the loop, instead of {@link #answered}, if the exchange has ended. */
  protected void undelivered(SubmissionResult given) {}

  /** Called on the loop if the client is still waiting. */
  protected abstract void answered(SubmissionResult given);
}
