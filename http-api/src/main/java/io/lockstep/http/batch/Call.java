package io.lockstep.http.batch;

import io.lockstep.frontend.request.GuardHeaders;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.request.Utf8;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.raft.bytes.Bytes;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One call, as the client has written it into the batch. */
record Call(String method, String path, HeaderList headers, Bytes body) {
  private static final int SHOWN_CHARACTERS_MAX = 64;

  private static final Set<String> METHODS = Set.of("GET", "PUT", "POST", "DELETE");

  /** The headers that a call may have, as the manual spells them and in lower case. */
  private static final Set<String> HEADERS =
      Stream.concat(
              GuardHeaders.KINDS.stream().map(kind -> GuardHeaders.name(kind).toString()),
              Stream.of(
                  "Accept",
                  "Content-Type",
                  "Idempotency-Key",
                  "If-Match",
                  "If-None-Match",
                  "Lockstep-Holding",
                  "Lockstep-Job",
                  "Lockstep-Max-Hold",
                  "Lockstep-On-Deadlock",
                  "Lockstep-Owner",
                  "Lockstep-Result",
                  "Lockstep-Schedule",
                  "Lockstep-Waiting",
                  "Request-Id",
                  "Request-Timeout",
                  "traceparent",
                  "tracestate"))
          .flatMap(name -> Stream.of(name, name.toLowerCase(Locale.ROOT)))
          .collect(Collectors.toUnmodifiableSet());

  /** Makes the checks of an HTTP decoder, and those of a batch. Returns null if the call passes. */
  @Nullable Problem refusal(HttpOptions.Sizes sizes) {
    if (!METHODS.contains(method)) {
      return Problems.notBatchable("a batch carries only GET, PUT, POST and DELETE");
    }
    if (path.length() > sizes.targetBytesMax()) {
      return Problems.targetTooLong(sizes.targetBytesMax());
    }
    if (!path.startsWith("/") || !isPrintable(path) || path.indexOf(' ') >= 0) {
      return Problem.of(
          ProblemCode.BAD_TARGET,
          "the path must begin with a slash, and have only visible ASCII characters:"
              + " percent-encode the others");
    }
    if (body.length() > Batch.CALL_BODY_BYTES_MAX) {
      return Problems.notBatchable("the body is over " + Batch.CALL_BODY_BYTES_MAX + " bytes");
    }
    return refusalOfHeaders(sizes.headerBytesMax());
  }

  private @Nullable Problem refusalOfHeaders(int bytesMax) {
    int bytes = 0;
    for (int i = 0; i < headers.size(); i++) {
      String name = headers.name(i).toString();
      String value = headers.value(i).toString();
      if (!isAllowed(name)) {
        String shown =
            Utf8.printable(name.substring(0, Math.min(name.length(), SHOWN_CHARACTERS_MAX)));
        return Problems.notBatchable("a call in a batch cannot have the header '" + shown + "'")
            .with("header", shown);
      }
      if (!isPrintable(value)) {
        return Problem.of(ProblemCode.BAD_HEADER, name + " must have only printable ASCII")
            .with("header", name);
      }
      bytes += name.length() + value.length();
    }
    return bytes > bytesMax ? Problems.headersTooLarge(bytesMax) : null;
  }

  private static boolean isAllowed(String name) {
    return HEADERS.contains(name)
        || isPrintable(name) && HEADERS.contains(name.toLowerCase(Locale.ROOT));
  }

  private static boolean isPrintable(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < ' ' || c > '~') {
        return false;
      }
    }
    return true;
  }
}
