package io.lockstep.ops.node;

import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.vertx.core.Future;
import java.util.concurrent.ExecutionException;

/** Lets the main thread wait for the asynchronous steps of a start. */
final class StartupSteps {
  private StartupSteps() {}

  /** Returns the result. A failure without its own exit status gets {@code otherwise}. */
  static <T> T await(Future<T> future, ExitCode otherwise) throws StartupException {
    try {
      return future.toCompletionStage().toCompletableFuture().get();
    } catch (ExecutionException failed) {
      Throwable cause = failed.getCause() == null ? failed : failed.getCause();
      if (cause instanceof StartupException refused) {
        throw refused;
      }
      throw new StartupException(otherwise, ErrorMessage.of(cause), cause);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new StartupException(ExitCode.USAGE, "interrupted", interrupted);
    }
  }
}
