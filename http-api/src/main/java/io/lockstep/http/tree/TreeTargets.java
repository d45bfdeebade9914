package io.lockstep.http.tree;

import io.lockstep.frontend.request.PageCursor;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.request.Utf8;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.raft.bytes.Bytes;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the path of a node and the id of a session from a request. */
final class TreeTargets {
  private static final Pattern SESSION = Pattern.compile("0[xX]\\p{XDigit}{1,16}");

  private TreeTargets() {}

  /** The node's path. The client may omit its first slash. */
  static String path(Exchange exchange) {
    Bytes rest = exchange.parameter().bytes();
    String path = rest.utf8().startsWith(ZnodePaths.ROOT) ? rest.utf8() : '/' + rest.utf8();
    if (!Utf8.valid(rest) || !ZnodePaths.isValid(path)) {
      throw new ProblemException(
          ProblemCode.BAD_TARGET,
          "no znode can have this path: a path has at most "
              + TreeLimits.PATH_BYTES_MAX
              + " bytes of UTF-8, no final slash, no empty name, no name . or .., and no character"
              + " that ZooKeeper forbids");
    }
    return path;
  }

  /** The id as ZooKeeper's clients write it in their logs. */
  static String sessionText(long id) {
    return "0x" + Long.toHexString(id);
  }

  /** Requires {@code 0x}, because digits alone could be decimal and so name another session. */
  static long session(String text) {
    if (!SESSION.matcher(text.strip()).matches()) {
      throw new ProblemException(
          ProblemCode.BAD_TARGET,
          "the id of a ZooKeeper session is 0x and up to 16 hexadecimal digits, as in 0x1a2f");
    }
    return Long.parseUnsignedLong(text.strip().substring(2), 16);
  }

  /** The session in the parameter {@code after}; 0 if it is absent. */
  static long sessionAfter(Query query) {
    String text = query.text("after");
    if (text != null && !SESSION.matcher(text).matches()) {
      throw Query.bad("after", "must be the field 'next' of the previous page");
    }
    return text == null ? 0 : session(text);
  }

  /** The name or path in the parameter {@code after}; null if it is absent. */
  static @Nullable String nameAfter(Query query) {
    Bytes after = query.bytes("after");
    return after == null ? null : PageCursor.keyOf(after).utf8();
  }

  /** The parameter {@code limit}. */
  static int limit(Query query) {
    return (int) query.number("limit", 1, /* max= */ 1_000, /* absent= */ 100);
  }
}
