package io.lockstep.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The first line and the headers of an HTTP/1.1 message, without those of the connection. */
record HttpHead(List<String> lines) {
  private static final Pattern OF_CONNECTION =
      Pattern.compile("(?i)(connection|keep-alive|upgrade|http2-settings|expect):.*");

  static HttpHead read(InputStream in) throws IOException {
    StringBuilder text = new StringBuilder();
    while (text.indexOf("\r\n\r\n", text.length() - 4) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      text.append((char) next);
    }
    return new HttpHead(
        text.toString().strip().lines().filter(OF_CONNECTION.asMatchPredicate().negate()).toList());
  }

  /** A word of the first line: 0 is the method, and 1 the target or the status. */
  String word(int index) {
    return lines.getFirst().split(" ", -1)[index];
  }

  Optional<String> header(String name) {
    return lines.stream()
        .filter(line -> line.regionMatches(true, 0, name + ":", 0, name.length() + 1))
        .map(line -> line.substring(name.length() + 1).strip())
        .findFirst();
  }

  HttpHead withContentLength(int bytes) {
    return replacing("(?i)^(content-length:).*", "$1 " + bytes);
  }

  /** Puts an address in place of a scenario's host name, which a node would refuse. */
  HttpHead withHostAddress(String address) {
    return replacing("(?i)^(host:) *[^:]+\\.test", "$1 " + address);
  }

  private HttpHead replacing(String pattern, String replacement) {
    return new HttpHead(
        lines.stream().map(line -> line.replaceFirst(pattern, replacement)).toList());
  }

  /** The head on the wire, with further header lines that each end with CRLF. */
  byte[] bytes(String furtherLines) {
    return (String.join("\r\n", lines) + "\r\n" + furtherLines + "\r\n").getBytes(ISO_8859_1);
  }
}
