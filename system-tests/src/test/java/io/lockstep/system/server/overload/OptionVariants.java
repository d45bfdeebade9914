package io.lockstep.system.server.overload;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Derives requests that use the options of an operation, and still aim at the object of the base
 * request. The options come from the OpenAPI document and from etcd's messages: flags,
 * enumerations, limits, revisions and idempotency keys.
 *
 * <p>An option of an item in a list is also sent in a list that is full of such items, alone and
 * together with each flag. The flag may shrink the response, so that its limit does not end the
 * work early.
 */
final class OptionVariants {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern REVISION = Pattern.compile(".*revision|from|since");

  /** These do not change the work: they select the node, wait for it, or confirm the request. */
  private static final Set<String> LEFT_OUT = Set.of("redirect", "min_revision", "all");

  private final BaseRequest base;
  private final String pastRevision;
  private final List<Variant> variants = new ArrayList<>();

  private record Option(JsonPointer object, String field, JsonNode value) {
    JsonNode applyTo(JsonNode body) {
      JsonNode changed = body.deepCopy();
      ((ObjectNode) changed.at(object)).set(field, value);
      return changed;
    }

    @Override
    public String toString() {
      return field + "=" + value.asText();
    }
  }

  private OptionVariants(BaseRequest base, String pastRevision) {
    this.base = base;
    this.pastRevision = pastRevision;
  }

  static List<Variant> of(BaseRequest base, String pastRevision) throws JsonProcessingException {
    OptionVariants all = new OptionVariants(base, pastRevision);
    base.schema().node().path("parameters").forEach(one -> all.parameter(ApiSchemas.resolve(one)));
    JsonNode body = JSON.readTree(base.body());
    if (body.isObject()) {
      all.body(body, base.isEtcd() ? ApiSchemas.ofEtcd(base.target()) : base.schema().body());
    }
    return all.variants;
  }

  private void parameter(JsonNode parameter) {
    String name = parameter.path("name").asText();
    if (name.equals("Idempotency-Key") && !base.needsIdempotencyKey()) {
      variants.add(base.plain().withHeader(name, false, name + ": " + UUID.randomUUID()));
    } else if (parameter.path("in").asText().equals("query")) {
      boolean isSetFlag = base.target().matches(".*[?&]" + name + "(&.*)?");
      for (JsonNode value : values(name, ApiSchemas.resolve(parameter.path("schema")))) {
        String target = TargetVariants.withParameter(base.target(), name, value.asText());
        if (!isSetFlag && !target.equals(base.target())) {
          variants.add(base.plain().withTarget("?" + name + "=" + value.asText(), false, target));
        }
      }
    }
  }

  /** The values of an option other than its default; none if the field is not an option. */
  private List<JsonNode> values(String name, JsonNode schema) {
    if (LEFT_OUT.contains(name)) {
      return List.of();
    } else if (schema.path("type").asText().equals("boolean")) {
      return List.of(BooleanNode.TRUE);
    } else if (name.equals("limit")) {
      return List.of(LongNode.valueOf(schema.path("maximum").asLong(1)));
    } else if (REVISION.matcher(name).matches()) {
      return List.of(LongNode.valueOf(Long.parseLong(pastRevision)));
    } else if (name.endsWith("_time")) {
      return List.of(TextNode.valueOf("1s"));
    } else if (name.equals("delimiter")) {
      return List.of(TextNode.valueOf("/"), TextNode.valueOf("1"));
    }
    return schema
        .path("enum")
        .valueStream()
        .filter(value -> !Set.of("", "1", "false").contains(value.asText()))
        .toList();
  }

  private void body(JsonNode body, JsonNode schema) {
    for (Option option : options(JsonPointer.empty(), body, schema)) {
      add(option.toString(), option.applyTo(body));
    }
    for (Map.Entry<String, JsonNode> field : body.properties()) {
      if (field.getValue().isArray() && !field.getValue().isEmpty()) {
        list(body, field.getKey(), ApiSchemas.resolve(schema.at("/properties/" + field.getKey())));
      }
    }
  }

  private void list(JsonNode body, String field, JsonNode schema) {
    JsonPointer last = JsonPointer.compile("/" + field + "/" + (body.get(field).size() - 1));
    List<Option> options = options(last, body.at(last), schema.path("items"));
    addFull("", body, field, schema);
    for (Option option : options) {
      addFull(" " + option, option.applyTo(body), field, schema);
      for (Option flag : options) {
        if (flag.value().isBoolean() && !option.value().isBoolean()) {
          addFull(" " + option + " " + flag, flag.applyTo(option.applyTo(body)), field, schema);
        }
      }
    }
  }

  /** The options of a part of the body, and of all parts inside it. */
  private List<Option> options(JsonPointer at, JsonNode node, JsonNode reference) {
    JsonNode schema = ApiSchemas.resolve(reference);
    List<Option> options = new ArrayList<>();
    for (int i = 0; node.isArray() && i < node.size(); i++) {
      options.addAll(options(at.appendIndex(i), node.get(i), schema.path("items")));
    }
    if (node.isObject()) {
      for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
        String name = field.getKey();
        values(name, ApiSchemas.resolve(field.getValue())).stream()
            .filter(value -> !value.asText().equals(node.path(name).asText()))
            .forEach(value -> options.add(new Option(at, name, value)));
        options.addAll(options(at.appendProperty(name), node.path(name), field.getValue()));
      }
    }
    return options;
  }

  private void addFull(String options, JsonNode body, String field, JsonNode schema) {
    ObjectNode full = body.deepCopy();
    full.set(field, BodyVariants.filled(field, body.get(field), BodyVariants.itemsMax(schema), 0));
    add("full list " + field + options, full);
  }

  private void add(String change, JsonNode body) {
    variants.add(
        base.plain().withBody(change, false, TargetVariants.encodeBase64(body.toString())));
  }
}
