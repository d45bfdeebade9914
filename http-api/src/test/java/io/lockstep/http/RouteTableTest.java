package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RouteTableTest {
  @Test
  void rowsAreTheOperationsOfTheOpenApiDocument() {
    // A row such as "* /v1/leases*" only refuses misspelled paths.
    Stream<String> served = rows().stream().filter(row -> !row.matches(".*\\w\\*"));
    assertEquals(withoutParameterNames(documented().stream()), withoutParameterNames(served));
  }

  private static List<String> rows() {
    try (HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0))) {
      HttpLoop loop = node.http.loops().getFirst();
      return CompletableFuture.supplyAsync(
              () -> node.http.newRouter(loop).rows(),
              task -> loop.context().runOnContext(_ -> task.run()))
          .join();
    }
  }

  private static List<String> documented() {
    List<String> operations = new ArrayList<>();
    for (var path : ApiDescription.read().get("paths").properties()) {
      for (var method : path.getValue().properties()) {
        if (method.getValue().has("responses")) {
          operations.add(method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey());
        }
      }
    }
    return operations;
  }

  private static String withoutParameterNames(Stream<String> operations) {
    return operations
        .map(operation -> operation.replaceAll("\\{\\w+}", "*"))
        .sorted()
        .collect(Collectors.joining("\n"));
  }
}
