package io.lockstep.ops.node;

import io.vertx.core.transport.Transport;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** Initializes the libraries that every node needs, whatever its options are. */
public final class Libraries {
  private Libraries() {}

  /**
   * Runs {@code work} while another thread initializes the libraries, and returns when both have
   * ended.
   *
   * @param work must not use a logger: while another thread reads the logging configuration, SLF4J
   *     hands out substitutes and prints a warning about them
   */
  public static <T> T initializeDuring(Supplier<T> work) {
    CompletableFuture<Void> initialized =
        CompletableFuture.runAsync(
            Libraries::initialize,
            task -> Thread.ofPlatform().daemon().name("libraries").start(task));
    T result = work.get();
    initialized.join();
    return result;
  }

  private static void initialize() {
    // This also initializes the JDK's linker for C functions.
    BackgroundPriority.lowerCompiler();
    var _ = LoggerFactory.getILoggerFactory();
    var _ = Transport.nativeTransport();
  }
}
