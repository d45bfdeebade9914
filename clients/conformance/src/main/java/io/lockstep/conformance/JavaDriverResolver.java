package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.client.internal.Resolver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Answers the look-ups of one client without the DNS. */
final class JavaDriverResolver implements Resolver {
  private final JsonNode connect;
  private volatile boolean failing;
  private volatile long delayMs;

  JavaDriverResolver(JsonNode connect) {
    this.connect = connect;
  }

  void change(JsonNode command) {
    failing = command.path("fail").asBoolean();
    delayMs = command.path("delay_ms").asLong();
  }

  @Override
  public List<InetAddress> resolve(String host) throws IOException {
    if (host.matches("127\\.0\\.0\\.\\d{1,2}")) {
      return List.of(InetAddress.getByName(host));
    }
    boolean fails = failing || !host.equals(connect.path("host").asText());
    // An interrupt does not end a real look-up either.
    new CompletableFuture<Boolean>().completeOnTimeout(true, delayMs, TimeUnit.MILLISECONDS).join();
    if (fails) {
      throw new UnknownHostException(host);
    }
    List<InetAddress> addresses = new ArrayList<>();
    for (JsonNode address : connect.required("addresses")) {
      byte[] bytes = InetAddress.getByName(address.asText()).getAddress();
      addresses.add(InetAddress.getByAddress(host, bytes));
    }
    return List.copyOf(addresses);
  }
}
