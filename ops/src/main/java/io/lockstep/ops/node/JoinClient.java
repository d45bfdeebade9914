package io.lockstep.ops.node;

import io.lockstep.http.cluster.JoinUserAgent;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.HttpUrl;
import io.lockstep.ops.config.StartupException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of a joining node to the URL of {@code --join}. Each request has its own
 * connection, so that it uses the current certificate, and a proxy can choose another member.
 */
final class JoinClient {
  private final URI url;
  private final Supplier<@Nullable SSLContext> tls;
  private final Duration timeout;

  /** A failure that may pass by itself, such as a member that is down. */
  static final class TemporaryFailure extends Exception {
    private static final long serialVersionUID = 1L;

    TemporaryFailure(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /**
   * Creates the client, and sends no request yet.
   *
   * @param tls supplies the TLS settings; null without TLS
   * @param timeout for a whole request, from connecting to the end of the response
   */
  JoinClient(URI url, Supplier<@Nullable SSLContext> tls, Duration timeout) {
    this.url = url;
    this.tls = tls;
    this.timeout = timeout;
  }

  /** Returns the response, whatever its status. Blocks. */
  HttpResponse<String> send(String method, String path, String body, @Nullable String token)
      throws TemporaryFailure, StartupException, InterruptedException {
    HttpClient client = newClient();
    try {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(HttpUrl.forRequest(URI.create(url + path)))
              .header("Content-Type", "application/json")
              .header("User-Agent", JoinUserAgent.USER_AGENT)
              .method(method, BodyPublishers.ofString(body));
      if (token != null) {
        request.header("Authorization", "Bearer " + token);
      }
      return client
          .sendAsync(request.build(), BodyHandlers.ofString())
          .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException late) {
      throw new TemporaryFailure("no complete answer within " + timeout.toSeconds() + " s", late);
    } catch (ExecutionException | IOException failed) {
      refuseLastingTlsError(failed);
      throw new TemporaryFailure(describe(failed), failed);
    } finally {
      client.shutdownNow();
    }
  }

  private HttpClient newClient() {
    SSLContext context = tls.get();
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            // The first TLS handshake of two new processes takes seconds.
            .connectTimeout(Duration.ofSeconds(url.getScheme().equals("http") ? 2 : 10));
    return (context == null ? builder : builder.sslContext(context)).build();
  }

  /**
   * Throws if the options or certificates of this node do not fit the cluster. Other handshakes
   * fail for a passing reason: the member stops, a proxy has no member to connect to, or the
   * member's certificate awaits its renewal.
   */
  private void refuseLastingTlsError(Exception failed) throws StartupException {
    SSLException error = find(failed, SSLException.class);
    if (error == null
        || find(failed, CertificateExpiredException.class) != null
        || find(failed, CertificateNotYetValidException.class) != null) {
      return;
    }
    String message = ErrorMessage.of(error);
    String prefix = "no TLS connection to " + url + ": ";
    // The JDK has no exception types for these cases.
    if (message.contains("plaintext connection")) {
      throw new StartupException(
          ExitCode.TLS_REFUSED, prefix + "the port has no TLS, so use http:// in --join", failed);
    }
    if (find(failed, CertificateException.class) != null
        || message.matches(
            ".*Received fatal alert: .*(certificate|unknown_ca|handshake|version).*")) {
      throw new StartupException(ExitCode.TLS_REFUSED, prefix + message, failed);
    }
  }

  private static String describe(Exception failed) {
    if (find(failed, UnknownHostException.class) != null
        || find(failed, UnresolvedAddressException.class) != null) {
      return "the host name does not resolve";
    }
    Throwable cause = Objects.requireNonNullElse(find(failed, IOException.class), failed);
    return cause instanceof ConnectException && cause.getMessage() == null
        ? "cannot connect"
        : "no answer (" + ErrorMessage.of(cause) + ")";
  }

  /** The first exception of this type among {@code failure} and its causes. */
  private static <T extends Throwable> @Nullable T find(Throwable failure, Class<T> type) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst()
        .orElse(null);
  }
}
