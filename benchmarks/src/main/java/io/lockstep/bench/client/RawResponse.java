package io.lockstep.bench.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.buffer.Buffer;

/**
 * An HTTP response.
 *
 * @param head the status line and the headers
 */
public record RawResponse(int status, String head, Buffer body) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Whether the status is 2xx. */
  public boolean succeeded() {
    return status >= 200 && status < 300;
  }

  /** The body as JSON. */
  public JsonNode json() {
    try {
      return JSON.readTree(body.toString());
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("the response is not JSON: " + body, e);
    }
  }
}
