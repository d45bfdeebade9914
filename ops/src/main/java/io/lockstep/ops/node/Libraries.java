package io.lockstep.ops.node;

import io.vertx.core.transport.Transport;
import java.security.NoSuchAlgorithmException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.crypto.Cipher;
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

  /**
   * Makes the JDK read its policy on cryptography. Otherwise the first login would, and if no file
   * descriptor were free then, all later logins would fail too.
   */
  static void readCryptographyPolicy() {
    try {
      var _ = Cipher.getMaxAllowedKeyLength("AES");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has AES", e);
    }
  }

  private static void initialize() {
    // This also initializes the JDK's linker for C functions.
    CompilerPriority.lower();
    var _ = LoggerFactory.getILoggerFactory();
    var _ = Transport.nativeTransport();
  }
}
