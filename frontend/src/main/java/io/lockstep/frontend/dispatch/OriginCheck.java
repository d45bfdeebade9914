package io.lockstep.frontend.dispatch;

import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.server.Exchange;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Refuses writes that a browser sends for a page of another origin, and all requests under a
 * foreign host name at a loopback port. Otherwise any web page could use a node on a loopback
 * address. Clients other than browsers send neither {@code Origin} nor {@code Sec-Fetch-Site}.
 *
 * <p>It is not enough that the origin of a request equals its {@code Host}. The owner of a domain
 * can point it to this node after a browser has loaded a page from there (DNS rebinding). So the
 * host must be one that no other party can own: an address, {@code localhost}, or the announced
 * name of this node. With TLS, the browser has already verified the host against the node's
 * certificate.
 */
public final class OriginCheck {
  /** An address, or a name that RFC 6761 reserves for loopback. */
  private static final Pattern LOCAL_HOST =
      Pattern.compile("[0-9.]+|\\[[0-9a-f:.]+]|(.*\\.)?localhost\\.?");

  private final List<String> allowed;
  private final Supplier<String> clientUrl;

  /**
   * Creates the check of one node.
   *
   * @param allowed other origins whose pages may send writes
   * @param clientUrl the announced URL at which clients reach this node; empty if none is announced
   */
  public OriginCheck(List<String> allowed, Supplier<String> clientUrl) {
    this.allowed = allowed;
    this.clientUrl = clientUrl;
  }

  /**
   * False for a request without credentials under a foreign host name. After DNS rebinding, a read
   * has no {@code Origin}. Browsers speak HTTP/2 only with TLS.
   */
  boolean admitsHost(Exchange exchange) {
    if (exchange.channel().isHttp2()) {
      return true;
    }
    String host = hostOf(lower(exchange.channel().authority()));
    return host.isEmpty()
        || isThisNode(host)
        || isAllowed(host)
        || exchange.identity().hasCredentials();
  }

  /** The error if {@link #admitsHost} is false. */
  static ProblemException foreignHost() {
    return refusal(
        "the header Host does not name this node, so a web page may have sent the request: use the"
            + " node's address, send an auth token, or start the node with --allow-origin and the"
            + " URL that you use");
  }

  private boolean isAllowed(String host) {
    return allowed.stream().anyMatch(origin -> host.equals(hostOfUrl(origin)));
  }

  /** Throws {@link ProblemException} for a write from another origin. */
  public void check(Exchange exchange) {
    String origin = exchange.header(HttpHeaders.ORIGIN);
    String site = exchange.header(HeaderNames.SEC_FETCH_SITE);
    if (origin == null && site == null) {
      return;
    }
    if (origin != null && allowed.contains(origin)) {
      return;
    }
    boolean crossSite = site != null && !site.equals("same-origin") && !site.equals("none");
    String authority = lower(exchange.channel().authority());
    boolean secure = exchange.isSecure();
    if (crossSite || origin != null && !isSameHost(lower(origin), authority, secure)) {
      throw refusal(
          "a page of another origin must not write to this node: allow its origin with"
              + " --allow-origin");
    }
    if (origin != null && !secure && !isThisNode(hostOf(authority))) {
      throw refusal(
          "the page was opened under a host name that is not this node's: open it by the address of"
              + " this node, or allow its origin with --allow-origin");
    }
  }

  private static ProblemException refusal(String detail) {
    return new ProblemException(Problem.of(ProblemCode.CROSS_ORIGIN, detail));
  }

  private static String lower(@Nullable String text) {
    return text == null ? "" : text.toLowerCase(Locale.ROOT);
  }

  /** Without TLS the page may still have an https origin, from a proxy in front of this node. */
  private static boolean isSameHost(String origin, String authority, boolean secure) {
    return !authority.isEmpty()
        && (origin.equals("https://" + authority)
            || !secure && origin.equals("http://" + authority));
  }

  private boolean isThisNode(String host) {
    return LOCAL_HOST.matcher(host).matches() || host.equals(hostOfUrl(lower(clientUrl.get())));
  }

  private static @Nullable String hostOfUrl(String url) {
    int scheme = url.indexOf("://");
    return scheme > 0 ? hostOf(url.substring(scheme + 3)) : null;
  }

  /** The host: the part before the port or path. */
  private static String hostOf(String authority) {
    int from = authority.startsWith("[") ? Math.max(0, authority.indexOf(']')) : 0;
    int end = from;
    while (end < authority.length() && ":/?#".indexOf(authority.charAt(end)) < 0) {
      end++;
    }
    return authority.substring(0, end);
  }
}
