package io.lockstep.ops.process;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.lockstep.http.ApiDescription;
import java.util.Map;
import java.util.TreeMap;

/** Looks up operations and schemas in the OpenAPI document. */
final class ApiSchemas {
  private static final JsonNode DOCUMENT = ApiDescription.read();

  private ApiSchemas() {}

  /** An operation, with its method in lower case and its path template. */
  record Operation(String method, String path, JsonNode node) {
    /** The schema of the JSON body; a missing node if there is none. */
    JsonNode body() {
      return resolve(node.at("/requestBody/content/application~1json/schema"));
    }
  }

  /** Stands for a call of etcd, which the document does not describe. */
  static final Operation UNDESCRIBED = new Operation("", "", MissingNode.getInstance());

  /** The operations by their id. */
  static Map<String, Operation> operations() {
    Map<String, Operation> operations = new TreeMap<>();
    for (Map.Entry<String, JsonNode> path : DOCUMENT.path("paths").properties()) {
      for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
        operations.put(
            method.getValue().path("operationId").asText(),
            new Operation(method.getKey(), path.getKey(), method.getValue()));
      }
    }
    return operations;
  }

  /** The target of a reference, or the node itself if it is not a reference. */
  static JsonNode resolve(JsonNode node) {
    return node.has("$ref") ? resolve(DOCUMENT.at(node.get("$ref").asText().substring(1))) : node;
  }
}
