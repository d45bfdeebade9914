package io.lockstep.http.locks;

import static io.lockstep.frontend.resource.RunHeaders.bad;

import io.lockstep.frontend.request.Digits;
import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.Intent;
import io.lockstep.kv.command.LeaseId;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Reads the {@link Intent} of a request from its headers. */
public final class IntentHeaders {
  private static final CharSequence HOLDING = HttpHeaders.createOptimized("Lockstep-Holding");
  private static final CharSequence ON_DEADLOCK =
      HttpHeaders.createOptimized("Lockstep-On-Deadlock");
  private static final CharSequence MAX_HOLD = HttpHeaders.createOptimized("Lockstep-Max-Hold");
  private static final long HOLD_MILLIS_MAX = 365 * 86_400_000L;

  private IntentHeaders() {}

  public static Intent read(Exchange exchange) {
    return new Intent(holding(exchange), failsOnDeadlock(exchange), maxHoldMillis(exchange));
  }

  private static List<Intent.HeldGrant> holding(Exchange exchange) {
    String text = exchange.list(HOLDING);
    if (text == null) {
      return List.of();
    }
    List<String> items = Stream.of(text.split(",", -1)).filter(item -> !item.isBlank()).toList();
    if (items.size() > Intent.HOLDING_MAX) {
      throw bad(HOLDING, "has more than " + Intent.HOLDING_MAX + " grants: name the latest ones");
    }
    return items.stream().map(IntentHeaders::grant).toList();
  }

  private static Intent.HeldGrant grant(String item) {
    int colon = item.indexOf(':');
    LeaseId lease = colon < 0 ? null : LeaseId.parse(item.substring(0, colon).strip());
    long token = Digits.parse(item.substring(colon + 1).strip());
    if (lease == null || token < 1 || token > Query.EXACT_MAX) {
      throw bad(HOLDING, "must have LEASE:TOKEN for each grant, with commas between them");
    }
    return new Intent.HeldGrant(lease, token);
  }

  private static boolean failsOnDeadlock(Exchange exchange) {
    String text = exchange.single(ON_DEADLOCK);
    return switch (text == null ? "wait" : text.strip().toLowerCase(Locale.ROOT)) {
      case "wait" -> false;
      case "fail" -> true;
      default -> throw bad(ON_DEADLOCK, "must be wait or fail");
    };
  }

  private static long maxHoldMillis(Exchange exchange) {
    String text = exchange.single(MAX_HOLD);
    return text == null ? 0 : Durations.millis(MAX_HOLD.toString(), text, 1, HOLD_MILLIS_MAX);
  }
}
