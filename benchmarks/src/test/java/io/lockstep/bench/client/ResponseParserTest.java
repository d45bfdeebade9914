package io.lockstep.bench.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The load client counts each response once, no matter how its bytes are split. */
class ResponseParserTest {
  private final List<String> bodies = new ArrayList<>();

  private static final String TWO =
      "HTTP/1.1 201 Created\r\nContent-Length: 5\r\n\r\nhello"
          + "HTTP/1.1 503 Service Unavailable\r\ncontent-length: 0\r\nX: y\r\n\r\n";

  private static final String CHUNKED =
      """
      HTTP/1.1 200 OK
      Transfer-Encoding: chunked

      3
      abc
      1
      d
      0
      T: u

      """
          .replace("\n", "\r\n");

  private static final String THREE = TWO + CHUNKED;

  @Test
  void answersInOnePiece() {
    assertEquals(List.of(201, 503, 200), statuses(THREE.length()));
    assertEquals(List.of("hello", "", "abcd"), bodies);
  }

  @Test
  void answersInPiecesOfAnySize() {
    for (int size = 1; size < THREE.length(); size++) {
      assertEquals(List.of(201, 503, 200), statuses(size), "pieces of " + size);
    }
  }

  @Test
  void anAnswerWithoutALengthIsNoSilentZero() {
    ResponseParser parser = new ResponseParser(answer -> {});
    assertThrows(
        IllegalStateException.class, () -> parser.accept(Buffer.buffer("HTTP/1.1 200 OK\r\n\r\n")));
  }

  private List<Integer> statuses(int pieceBytes) {
    List<Integer> statuses = new ArrayList<>();
    ResponseParser parser =
        new ResponseParser(answer -> {
          statuses.add(answer.status());
          bodies.add(answer.body().toString());
        });
    for (int at = 0; at < THREE.length(); at += pieceBytes) {
      parser.accept(Buffer.buffer(THREE.substring(at, Math.min(THREE.length(), at + pieceBytes))));
    }
    return statuses;
  }
}
