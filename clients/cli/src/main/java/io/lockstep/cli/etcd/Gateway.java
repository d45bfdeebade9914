package io.lockstep.cli.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiResponse;
import io.lockstep.client.ApiStream;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A client of etcd's JSON gateway, which etcd and Lockstep both serve. For one thread. */
final class Gateway {
  private static final int ATTEMPTS_MAX = 3;
  private static final int QUOTED_CHARS_MAX = 200;

  private final String name;
  private final HttpApi api;
  private final @Nullable Json credentials;
  private @Nullable String token;

  /**
   * Creates a client.
   *
   * @param name the name of the server in messages
   * @param credentials the body of {@code auth/authenticate}; null to send no password
   */
  Gateway(String name, HttpApi api, @Nullable Json credentials) {
    this.name = name;
    this.api = api;
    this.credentials = credentials;
  }

  /** Reads a 64-bit integer. The gateway sends it as text, and omits 0. */
  static long number(Json message, String field) {
    return message.has(field) ? Long.parseLong(message.get(field).asText()) : 0;
  }

  static long revision(Json response) {
    return number(response.get("header"), "revision");
  }

  /** Calls a method such as {@code kv/range}. The call may be repeated. */
  Json call(String method, Json message) throws InterruptedException {
    return parse(read(method, message, Integer.MAX_VALUE));
  }

  /** Returns the body of the response. Stops reading when it has more than {@code bytesMax}. */
  byte[] read(String method, Json message, int bytesMax) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try (ApiStream response = open(method, message)) {
        return readBody(response, bytesMax);
      } catch (IOException e) {
        if (attempt == ATTEMPTS_MAX) {
          throw failure(GatewayException.UNAVAILABLE, e.getMessage() + ". Check the network");
        }
      }
    }
  }

  private byte[] readBody(ApiStream response, int bytesMax)
      throws IOException, InterruptedException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    while (body.size() <= bytesMax) {
      byte[] bytes = response.read(api.settings().timeout());
      if (bytes == null) {
        break;
      }
      body.writeBytes(bytes);
    }
    return body.toByteArray();
  }

  /** Begins a call, and logs in if the token is missing or has expired. */
  ApiStream open(String method, Json message) throws InterruptedException {
    Json login = credentials;
    if (login == null) {
      return send(method, message);
    }
    if (token != null) {
      try {
        return send(method, message);
      } catch (GatewayException e) {
        if (!e.needsLogin()) {
          throw e;
        }
      }
    }
    token = null;
    token = new Gateway(name, api, null).call("auth/authenticate", login).text("token");
    return send(method, message);
  }

  private ApiStream send(String method, Json message) throws InterruptedException {
    ApiRequest request =
        ApiRequest.post("/v3/" + method)
            .body(message)
            .retry(ApiRequest.Retry.REPEATABLE)
            .attemptTimeout(api.settings().timeout().dividedBy(2));
    if (token != null) {
      request.header("Authorization", token);
    }
    try {
      return api.open(request);
    } catch (LockstepException e) {
      if (e.response().isPresent()) {
        throw refusal(method, e.response().get());
      }
      throw failure(GatewayException.UNAVAILABLE, e.getMessage());
    }
  }

  private GatewayException refusal(String method, ApiResponse response) {
    String body = new String(response.body(), UTF_8).strip();
    Json error = parseOrNull(response.body());
    if (error.get("code").isNumber()) {
      return failure((int) error.number("code"), method + " failed: " + error.text("message", ""));
    }
    if (response.status() == 404) {
      return noGateway();
    }
    String quoted = body.substring(0, Math.min(body.length(), QUOTED_CHARS_MAX));
    return failure(GatewayException.UNKNOWN, "status " + response.status() + ": " + quoted);
  }

  /** Parses a response, or one message of a stream. */
  Json parse(byte[] body) {
    Json json = parseOrNull(body);
    if (!json.has("header") && !json.has("result") && !json.has("error")) {
      throw noGateway();
    }
    return json;
  }

  private static Json parseOrNull(byte[] body) {
    try {
      return Json.parse(body);
    } catch (IllegalArgumentException notJson) {
      return Json.NULL;
    }
  }

  private GatewayException noGateway() {
    return failure(
        GatewayException.UNAVAILABLE,
        String.join(",", api.settings().endpoints())
            + " does not serve the JSON gateway. Give a client URL; etcd must be 3.4 or later,"
            + " with enable-grpc-gateway set to true");
  }

  GatewayException failure(int code, String message) {
    return new GatewayException(code, name + ": " + message);
  }
}
