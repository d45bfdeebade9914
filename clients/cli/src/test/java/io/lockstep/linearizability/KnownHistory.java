package io.lockstep.linearizability;

import io.lockstep.client.Json;
import io.lockstep.linearizability.RegisterModel.Call;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A history from {@code histories/histories.json}, with a verdict that was worked out by hand. */
record KnownHistory(
    String id,
    String title,
    String initial,
    List<Operation<Call, String>> operations,
    boolean linearizable) {

  static List<KnownHistory> all() {
    List<KnownHistory> histories = new ArrayList<>();
    for (Json fields : Json.parse(resource()).elements()) {
      histories.add(
          new KnownHistory(
              fields.text("id"),
              fields.text("title"),
              fields.get("init").asText(),
              fields.list("ops").stream().map(call -> operation(call.elements())).toList(),
              fields.flag("linearizable")));
    }
    return histories;
  }

  private static Operation<Call, String> operation(List<Json> parts) {
    String client = parts.get(0).asText();
    List<Json> arguments = parts.get(2).elements();
    Call call =
        switch (parts.get(1).asText()) {
          case "r" -> new Call.Read();
          case "w" -> new Call.Write(arguments.get(0).asText());
          case "cas" ->
              new Call.CompareAndSet(arguments.get(0).asText(), arguments.get(1).asText());
          case "faa" -> new Call.FetchAndAdd(arguments.get(0).asLong());
          default -> throw new IllegalArgumentException("unknown call in " + parts);
        };
    Json response = parts.get(3);
    long invoked = parts.get(4).asLong();
    return response.isNull()
        ? Operation.unknown(client, call, invoked)
        : Operation.answered(client, call, response.asText(), invoked, parts.get(5).asLong());
  }

  private static String resource() {
    try (InputStream in = KnownHistory.class.getResourceAsStream("/histories/histories.json")) {
      return new String(
          Objects.requireNonNull(in, "histories.json").readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String toString() {
    return id + " " + title;
  }
}
