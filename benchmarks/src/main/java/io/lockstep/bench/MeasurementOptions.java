package io.lockstep.bench;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.OpenSSLEngineOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The options that all benchmarks share. */
public final class MeasurementOptions {
  @Option(
      names = "--nodes",
      split = ",",
      required = true,
      description = "the nodes to measure, as host:port,...")
  private List<String> nodes = List.of();

  @Option(
      names = "--warmup",
      defaultValue = "5",
      description = "seconds before the measurement (default: 5)")
  private int warmup = 5;

  @Option(
      names = "--seconds",
      defaultValue = "10",
      description = "seconds of the measurement (default: 10)")
  private int seconds = 10;

  @Option(
      names = "--tls",
      description = "the folder with the certificate of a client: tls.crt, tls.key and ca.crt")
  private @Nullable Path tls;

  /** Runs {@code command}, and ends the process with its exit status. */
  public static void main(Object command, String[] arguments) {
    System.exit(
        new CommandLine(command).setCaseInsensitiveEnumValuesAllowed(true).execute(arguments));
  }

  /** Vert.x with one event loop. */
  public static Vertx vertx() {
    return Vertx.vertx(new VertxOptions().setPreferNativeTransport(true).setEventLoopPoolSize(1));
  }

  /** The options for connections to the nodes, with the certificate of {@code --tls}. */
  public NetClientOptions connections() {
    return connections(tls);
  }

  /**
   * The options for connections to nodes.
   *
   * @param files the folder with the certificate of a client; null without TLS
   */
  public static NetClientOptions connections(@Nullable Path files) {
    NetClientOptions options = new NetClientOptions().setTcpNoDelay(true).setConnectTimeout(30_000);
    return files == null
        ? options
        : options
            .setSsl(true)
            .setSslEngineOptions(
                OpenSSLEngineOptions.isAvailable()
                    ? new OpenSSLEngineOptions()
                    : new JdkSSLEngineOptions())
            .setHostnameVerificationAlgorithm("HTTPS")
            .setTrustOptions(new PemTrustOptions().addCertPath(files.resolve("ca.crt").toString()))
            .setKeyCertOptions(
                new PemKeyCertOptions()
                    .addCertPath(files.resolve("tls.crt").toString())
                    .addKeyPath(files.resolve("tls.key").toString()));
  }

  public List<String> nodes() {
    return nodes;
  }

  public int warmup() {
    return warmup;
  }

  public int seconds() {
    return seconds;
  }
}
