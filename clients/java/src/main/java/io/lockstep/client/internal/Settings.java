package io.lockstep.client.internal;

import io.lockstep.client.ClientSettings;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings of a client.
 *
 * @param endpoints each has the form {@code scheme://host:port}, or names a Unix socket
 * @param token the token at the start
 * @param tokenSource gives the present token, if that can change
 * @param logger null if the client logs nothing
 * @param keepsOrder whether the client stays at its node when that asks it to move
 * @param isAmbient whether the endpoints come from the environment of the process
 */
public record Settings(
    List<String> endpoints,
    @Nullable Path certificates,
    @Nullable String token,
    @Nullable Supplier<String> tokenSource,
    Duration timeout,
    @Nullable String owner,
    @Nullable SSLContext sslContext,
    @Nullable Runnable onQueued,
    Clock clock,
    Resolver resolver,
    Resources resources,
    System.@Nullable Logger logger,
    boolean keepsOrder,
    boolean isAmbient)
    implements ClientSettings {
  private static final List<String> DEFAULT_ENDPOINTS =
      List.of("127.0.0.1:8400", "127.0.0.1:8401", "127.0.0.1:8402");

  /** Only the spelling counts, because the result of a look-up can change. */
  private static final Pattern LOOPBACK =
      Pattern.compile(
          "(localhost|127(\\.(25[0-5]|2[0-4]\\d|1?\\d?\\d)){3}|\\[[0:]*:0*1])(:\\d+)?/?",
          Pattern.CASE_INSENSITIVE);

  /** Returns a builder without any setting. */
  public static Builder builder() {
    return new Builder();
  }

  @Override
  public Lockstep connect() {
    return new Client(this);
  }

  @Override
  public Settings withEndpoint(String url) {
    return new Settings(
        List.of(parseEndpoint(url, usesTls(), hasToken())),
        certificates,
        token,
        tokenSource,
        timeout,
        owner,
        sslContext,
        onQueued,
        clock,
        resolver,
        resources,
        logger,
        keepsOrder,
        false);
  }

  @Override
  public Settings withSocket(Path file) {
    List<String> socket = List.of(Endpoint.UNIX + file);
    return new Settings(
        socket,
        /* certificates= */ null,
        /* token= */ null,
        /* tokenSource= */ null,
        timeout,
        owner,
        /* sslContext= */ null,
        onQueued,
        clock,
        resolver,
        resources,
        logger,
        keepsOrder,
        /* isAmbient= */ false);
  }

  boolean hasToken() {
    return token != null || tokenSource != null;
  }

  boolean usesTls() {
    for (String endpoint : endpoints) {
      if (endpoint.startsWith("https:")) {
        return true;
      }
    }
    return false;
  }

  /** Omits the token. */
  @Override
  public String toString() {
    return "Settings" + endpoints;
  }

  /** Collects settings. Its methods throw IllegalArgumentException for invalid values. */
  public static final class Builder {
    private @Nullable List<String> endpoints;
    private @Nullable Path certificates;
    private @Nullable String token;
    private @Nullable Path tokenFile;
    private @Nullable Supplier<String> tokenSupplier;
    private Duration timeout = Duration.ofSeconds(10);
    private @Nullable String owner;
    private @Nullable SSLContext sslContext;
    private @Nullable Runnable onQueued;
    private Clock clock = Clock.system();
    private Resolver resolver = Resolver.system();
    private Resources resources = Resources.SYSTEM;
    private System.@Nullable Logger logger;

    private Builder() {}

    /** Sets the endpoints. An item may hold several, separated by commas. */
    public Builder endpoints(List<String> urls) {
      this.endpoints = List.copyOf(urls);
      return this;
    }

    /** Sets the folder with the PEM files. */
    public Builder certificates(Path folder) {
      this.certificates = folder;
      return this;
    }

    /** Sets the bearer token. This and the next two methods replace each other. */
    public Builder token(String token) {
      return tokenFrom(token, null, null);
    }

    /** Sets the file with the token. The client follows a regular file, and reads a pipe once. */
    public Builder tokenFile(Path file) {
      return tokenFrom(null, file, null);
    }

    /** Sets the function that returns the present token. */
    public Builder tokenSupplier(Supplier<String> supplier) {
      return tokenFrom(null, null, () -> call(supplier));
    }

    private Builder tokenFrom(
        @Nullable String text, @Nullable Path file, @Nullable Supplier<String> supplier) {
      this.token = text;
      this.tokenFile = file;
      this.tokenSupplier = supplier;
      return this;
    }

    /** Sets the time for one call with all its retries. */
    public Builder timeout(Duration timeout) {
      if (timeout.compareTo(Duration.ofMillis(100)) < 0
          || timeout.compareTo(Duration.ofDays(1)) > 0) {
        throw new IllegalArgumentException("The timeout must be between 100 ms and 24 h.");
      }
      this.timeout = timeout;
      return this;
    }

    /** Sets the name of the holder of grants. */
    public Builder owner(String owner) {
      if (owner.getBytes(StandardCharsets.UTF_8).length > 256) {
        throw new IllegalArgumentException("The owner must have at most 256 bytes.");
      }
      this.owner = owner;
      return this;
    }

    /** Sets the context that replaces the folder of certificates. */
    public Builder sslContext(SSLContext context) {
      this.sslContext = context;
      return this;
    }

    /** Sets the listener for an acquire that has to wait. */
    public Builder onQueued(Runnable listener) {
      this.onQueued = listener;
      return this;
    }

    /** Replaces the clock, for tests. */
    public Builder clock(Clock clock) {
      this.clock = clock;
      return this;
    }

    /** Replaces the look-up of host names, for tests. */
    public Builder resolver(Resolver resolver) {
      this.resolver = resolver;
      return this;
    }

    /** Replaces the source of threads and sockets, for tests. */
    public Builder resources(Resources resources) {
      this.resources = resources;
      return this;
    }

    /** Lets the client log to the logger {@code io.lockstep.client}. */
    public Builder logging() {
      return logging(System.getLogger("io.lockstep.client"));
    }

    /** Lets the client log nothing. */
    public Builder withoutLogging() {
      this.logger = null;
      return this;
    }

    /** Lets the client log to this logger. */
    public Builder logging(System.Logger logger) {
      this.logger = logger;
      return this;
    }

    /** Validates the settings, and takes the missing ones from the environment variables. */
    public Settings build(Map<String, String> environment) {
      return build(environment, false);
    }

    /** Takes the missing settings from the process, or during a test from the test kit. */
    public Settings buildForProcess() {
      Supplier<Map<String, String>> testNode = endpoints == null ? TestKit.nodeOfCaller() : null;
      return testNode == null ? build(System.getenv(), endpoints == null) : build(testNode.get());
    }

    private Settings build(Map<String, String> environment, boolean isAmbient) {
      Path folder = certificates != null ? certificates : path(environment, "LOCKSTEP_CERTS");
      String secret = token;
      Path file = tokenFile;
      if (token == null && tokenFile == null && tokenSupplier == null) {
        secret = variable(environment, "LOCKSTEP_AUTH_TOKEN");
        file = secret == null ? path(environment, "LOCKSTEP_AUTH_TOKEN_FILE") : null;
      }
      secret = file == null ? secret : TokenFile.read(file);
      List<String> urls = endpoints;
      if (urls == null) {
        String listed = variable(environment, "LOCKSTEP_ENDPOINTS");
        urls = listed == null ? DEFAULT_ENDPOINTS : List.of(listed);
      }
      boolean hasTls = folder != null || sslContext != null;
      boolean hasToken = secret != null || tokenSupplier != null;
      return new Settings(
          parseEndpoints(urls, hasTls, hasToken),
          folder,
          secret == null ? null : parseToken(secret),
          file == null ? tokenSupplier : following(file),
          timeout,
          owner,
          sslContext,
          onQueued,
          clock,
          resolver,
          resources,
          logger,
          flag(environment, "LOCKSTEP_KEEP_ORDER"),
          isAmbient);
    }
  }

  /** Names only the class of a failure, because its message may quote a token. */
  private static String call(Supplier<String> supplier) {
    try {
      return supplier.get();
    } catch (RuntimeException e) {
      throw new IllegalStateException(
          "The auth token supplier threw " + e.getClass().getName() + ".", e);
    }
  }

  private static @Nullable Supplier<String> following(Path file) {
    return Files.isRegularFile(file) ? () -> TokenFile.read(file) : null;
  }

  private static @Nullable String variable(Map<String, String> environment, String name) {
    String value = environment.get(name);
    return value == null || value.isBlank() ? null : value;
  }

  private static boolean flag(Map<String, String> environment, String name) {
    String value = variable(environment, name);
    String word = value == null ? "false" : value.strip().toLowerCase(Locale.ROOT);
    if (!word.equals("true") && !word.equals("false")) {
      throw new IllegalArgumentException(name + " is '" + word + "'. Give true or false.");
    }
    return word.equals("true");
  }

  private static @Nullable Path path(Map<String, String> environment, String name) {
    String value = variable(environment, name);
    return value == null ? null : Path.of(value);
  }

  static String parseToken(@Nullable String text) {
    String token = text == null ? "" : text.replace("\uFEFF", "").strip();
    boolean valid = !token.isEmpty();
    for (int i = 0; i < token.length(); i++) {
      valid &= token.charAt(i) > ' ' && token.charAt(i) <= '~';
    }
    if (!valid) {
      throw new IllegalArgumentException(
          "The auth token must be one word of ASCII characters. Give only the token itself.");
    }
    return token;
  }

  private static List<String> parseEndpoints(List<String> items, boolean hasTls, boolean hasToken) {
    List<String> endpoints = new ArrayList<>();
    for (String item : items) {
      for (String url : item.split(",", -1)) {
        if (!url.isBlank()) {
          endpoints.add(parseEndpoint(url.strip(), hasTls, hasToken));
        }
      }
    }
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("The list of endpoints is empty. Give at least one URL.");
    }
    return List.copyOf(endpoints);
  }

  private static String parseEndpoint(String url, boolean hasTls, boolean hasToken) {
    if (url.contains("@")) {
      throw new IllegalArgumentException(
          "An endpoint contains a user or password. Remove it, and use an auth token instead.");
    }
    String advice = "The endpoint '" + url + "' is not valid. Write it as http[s]://HOST:PORT.";
    boolean prefersTls = hasTls || (hasToken && !LOOPBACK.matcher(url).matches());
    URI uri;
    try {
      uri = new URI(url.contains("://") ? url : (prefersTls ? "https://" : "http://") + url);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(advice, e);
    }
    String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
    if (!(scheme.equals("http") || scheme.equals("https"))
        || uri.getHost() == null
        || uri.getPort() > 65_535
        || uri.getRawPath().length() > 1
        || uri.getRawQuery() != null
        || uri.getRawFragment() != null) {
      throw new IllegalArgumentException(advice);
    }
    return scheme + "://" + uri.getRawAuthority();
  }

  /** Keeps a test away from the cluster of {@code lockstep up}. */
  void refuseDuringTest() {
    if (isAmbient && TestKit.nodeOfCaller() != null) {
      String message =
          "This client took its endpoints from the environment before the test node existed."
              + " Create it inside the test, or give it the endpoint of LockstepFaults.";
      throw LockstepException.of("not-the-test-node", Outcome.NOT_APPLIED, 0, message, null);
    }
  }
}
