package io.lockstep.http.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.http.openapi.ApiExamples;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Valid requests from which the fuzzer starts: the examples of the OpenAPI document, and those in
 * {@code requests.txt}, where a line has a method, a target and a body.
 */
public final class RequestSeeds {
  static final List<ApiExamples.Example> EXAMPLES = ApiExamples.all();

  static final List<TextRequest> ALL =
      Stream.concat(
              EXAMPLES.stream().map(RequestSeeds::of),
              resource("/fuzz/requests.txt").lines().map(RequestSeeds::of))
          .toList();

  private RequestSeeds() {}

  /** Makes an example use the objects of {@link FuzzedNode}, and shortens its waits. */
  private static TextRequest of(ApiExamples.Example example) {
    String target =
        example
            .target()
            .replaceFirst("(?<=^/v1/leases/)[^:?]+", "\\$L")
            .replaceFirst("(?<=^/v1/(locks|elections|semaphores)/)[^:?/]+", "held")
            .replaceFirst("(?<=wait=)[^&]+", "1ms");
    String token = target.contains("/elections/") ? "E" : target.contains("/sema") ? "S" : "T";
    String body =
        example
            .body()
            .replaceAll("(?<=\"lease\":\")[^\"]+", "\\$L")
            .replaceAll("(?<=\"token\":)[0-9]+", "\"\\$" + token + "\"")
            .replaceAll("(?<=\"wait\":\")[^\"]+", "1ms");
    return new TextRequest(example.method(), target, List.of(), body);
  }

  private static TextRequest of(String line) {
    String[] parts = line.split(" ", 3);
    return new TextRequest(parts[0], parts[1], List.of(), parts.length > 2 ? parts[2] : "");
  }

  /** The bodies of the requests whose method and target begin with {@code start}. */
  public static List<byte[]> bodies(String start) {
    return ALL.stream()
        .filter(request -> request.text().startsWith(start))
        .map(request -> request.body().replace("$L", "00000000000000a1").replace("\"$T\"", "4"))
        .map(body -> body.getBytes(UTF_8))
        .toList();
  }

  /** The text of a test resource. */
  public static String resource(String name) {
    try (InputStream in = RequestSeeds.class.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
