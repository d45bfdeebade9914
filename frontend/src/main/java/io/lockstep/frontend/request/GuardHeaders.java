package io.lockstep.frontend.request;

import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.ShardName;
import io.lockstep.raft.bytes.Bytes;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reads {@code If-Lock}, {@code If-Leader}, {@code If-Permit}, {@code If-Claim} and {@code
 * If-Shard}. A guard has the form {@code name;token=47} or {@code name;token=47;lease=ID}. One
 * header may contain several guards, separated by commas.
 *
 * <p>{@code If-Lock} also takes the other guards, with {@code ;kind=election} and so on. Released
 * nodes refuse that form, whereas they ignore the other headers and write without a guard.
 */
public final class GuardHeaders {
  /** All kinds, in the order in which their guards are checked. */
  public static final List<GuardKind> KINDS = List.of(GuardKind.values());

  private static final int GUARDS_MAX = 16;
  private static final String TOKEN = "token=";
  private static final String LEASE = "lease=";
  private static final String KIND = "kind=";
  private static final CharSequence IF_LOCK = HttpHeaders.createOptimized("If-Lock");
  private static final CharSequence IF_LEADER = HttpHeaders.createOptimized("If-Leader");
  private static final CharSequence IF_PERMIT = HttpHeaders.createOptimized("If-Permit");
  private static final CharSequence IF_CLAIM = HttpHeaders.createOptimized("If-Claim");
  private static final CharSequence IF_SHARD = HttpHeaders.createOptimized("If-Shard");

  private GuardHeaders() {}

  /** The name of the header for guards of this kind. */
  public static CharSequence name(GuardKind kind) {
    return switch (kind) {
      case LOCK -> IF_LOCK;
      case ELECTION -> IF_LEADER;
      case SEMAPHORE -> IF_PERMIT;
      case ONCE -> IF_CLAIM;
      case SHARD -> IF_SHARD;
    };
  }

  /** The guards of a request. {@code headers} returns all values of a header. */
  public static List<LockGuard> parse(Function<CharSequence, List<String>> headers) {
    List<LockGuard> guards = new ArrayList<>();
    for (GuardKind kind : KINDS) {
      for (String header : headers.apply(name(kind))) {
        for (String part : header.split(",", -1)) {
          guards.add(guard(kind, part.trim()));
        }
      }
      if (guards.size() > GUARDS_MAX) {
        String error =
            "exceeds the limit of "
                + GUARDS_MAX
                + " conditions such as If-Lock in one request: send fewer";
        throw new ProblemException(bad(kind, error).with("limit", GUARDS_MAX));
      }
    }
    return guards;
  }

  /**
   * The guards as one text for the digest of a request. Without other guards, it is the value of
   * {@code If-Lock}, so that all releases compute the same digest.
   */
  public static String text(Function<CharSequence, List<String>> headers) {
    StringBuilder text = new StringBuilder();
    for (GuardKind kind : KINDS) {
      List<String> values = headers.apply(name(kind));
      if (values.isEmpty()) {
        continue;
      }
      if (kind != GuardKind.LOCK) {
        text.append('\n').append(name(kind)).append(':');
      }
      text.append(String.join(",", values));
    }
    return text.toString();
  }

  private static LockGuard guard(GuardKind kind, String text) {
    String[] parts = text.split(";", -1);
    long token = 0;
    LeaseId lease = null;
    GuardKind guarded = kind;
    for (int i = 1; i < parts.length; i++) {
      String parameter = parts[i].trim();
      if (token == 0 && parameter.startsWith(TOKEN)) {
        token = Digits.parse(parameter, TOKEN.length(), parameter.length());
        require(token > 0, kind);
      } else if (guarded == GuardKind.LOCK && parameter.startsWith(KIND)) {
        guarded = kindNamed(parameter.substring(KIND.length()));
      } else {
        require(lease == null && parameter.startsWith(LEASE), kind);
        lease = LeaseId.parse(parameter.substring(LEASE.length()));
        if (lease == null) {
          throw new ProblemException(
              bad(kind, "must have the id of the grant's lease after lease="));
        }
      }
    }
    require(token > 0 && !parts[0].isEmpty(), kind);
    Bytes name = decodedName(kind, parts[0]);
    if (guarded == GuardKind.SHARD && ShardName.parse(name) == null) {
      throw new ProblemException(bad(kind, "must name a shard as GROUP/NUMBER, such as orders/7"));
    }
    return new LockGuard(guarded, name, token, lease);
  }

  private static Bytes decodedName(GuardKind kind, String text) {
    try {
      return PercentDecoding.bytes(text, 0, text.length());
    } catch (ProblemException e) {
      throw new ProblemException(bad(kind, "must have a percent-encoded name"));
    }
  }

  private static GuardKind kindNamed(String name) {
    for (GuardKind kind : KINDS) {
      if (kind.object().text().equalsIgnoreCase(name)) {
        return kind;
      }
    }
    throw new ProblemException(
        bad(GuardKind.LOCK, "must have lock, election, semaphore, once or shard after kind="));
  }

  private static void require(boolean wellFormed, GuardKind kind) {
    if (!wellFormed) {
      throw new ProblemException(bad(kind, "must be name;token=47, with the name percent-encoded"));
    }
  }

  private static Problem bad(GuardKind kind, String error) {
    String header = name(kind).toString();
    return Problem.of(ProblemCode.BAD_HEADER, header + " " + error).with("header", header);
  }
}
