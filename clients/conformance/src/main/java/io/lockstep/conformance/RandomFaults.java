package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Chooses the faults of one client. Each is a step of a scenario that begins {@code after_ms} after
 * the previous one, or earlier {@code on} a matching request, and lasts {@code for_ms}. During an
 * {@code outage}, a renewal may fail on a new connection too.
 */
final class RandomFaults {
  static final String ACQUIRE = ":(acquire|campaign|claim|add)";

  /** Patterns for the requests of a program's own calls. */
  static final List<String> CALLS =
      List.of(ACQUIRE, ACQUIRE, "^POST /v1/leases |ticket=", ":(release|resign|done)|^DELETE");

  private enum Type {
    LOST_ANSWERS,
    REQUESTS,
    FORGOTTEN_CONNECTIONS,
    CLOSED_CONNECTIONS,
    SILENCE,
    CONNECTS,
    LOOK_UPS,
    INTERMEDIARY,
    RESOURCES
  }

  private RandomFaults() {}

  /** A client gets at most two types, so that one type does not always hide another. */
  static List<ObjectNode> of(Dice dice, JsonNode options) {
    List<Type> possible = new ArrayList<>(List.of(Type.values()));
    possible.addAll(List.of(Type.LOST_ANSWERS, Type.REQUESTS, Type.FORGOTTEN_CONNECTIONS));
    if (!options.has("addresses")) {
      possible.remove(Type.LOOK_UPS);
    }
    List<Type> types = List.of(dice.pick(possible), dice.pick(possible));
    List<ObjectNode> faults = new ArrayList<>();
    for (int time = 0; time < 8_000; ) {
      ObjectNode fault = fault(dice, dice.pick(types), options.path("endpoints").asInt());
      faults.add(fault.put("after_ms", dice.between(100, 2_000)));
      time += fault.path("after_ms").asInt() + fault.path("for_ms").asInt();
    }
    return faults;
  }

  static ObjectNode forgetAtFirstRenewal() {
    return step("forget_connections").put("on", ":renew").put("after_ms", 10_000);
  }

  /** A few of the first calls lose their answers. The pattern also matches inside a batch. */
  static ObjectNode loseFirstAnswers(Dice dice, int untilMs) {
    return http("drop_answer", dice.pick(List.of(ACQUIRE, ":release")))
        .put("times", dice.between(3, 6))
        .put("after_ms", 0)
        .put("for_ms", untilMs);
  }

  private static ObjectNode fault(Dice dice, Type type, int endpoints) {
    int length = dice.percent(10) ? 9_000 : dice.between(200, 5_000);
    return switch (type) {
      case LOST_ANSWERS -> http("drop_answer", dice.pick(CALLS)).put("for_ms", length);
      case REQUESTS -> requests(dice).put("for_ms", length);
      case FORGOTTEN_CONNECTIONS -> step("forget_connections").put("for_ms", length / 2);
      case CLOSED_CONNECTIONS -> step("disconnect");
      case SILENCE -> onNodes(dice, step("silence"), endpoints).put("for_ms", length);
      case CONNECTS ->
          onNodes(dice, step("listen"), endpoints)
              .put("mode", dice.pick(List.of("silent", "refusing")))
              .put("for_ms", length);
      case LOOK_UPS ->
          step("look_ups")
              .put("fail", dice.percent(50))
              .put("delay_ms", dice.pick(List.of(0, 1_500, 6_000)))
              .put("for_ms", length);
      case INTERMEDIARY -> onNodes(dice, intermediary(dice), endpoints).put("for_ms", length);
      case RESOURCES -> withoutNew(dice.pick(List.of("threads", "files"))).put("for_ms", length);
    };
  }

  /** The process can start no {@code threads}, or open no {@code files}. */
  static ObjectNode withoutNew(String resource) {
    return step("resources").put(resource, false);
  }

  /** A proxy answers all requests itself, and may have passed them on. */
  static ObjectNode intermediary(Dice dice) {
    List<Integer> statuses = List.of(200, 204, 301, 400, 401, 403, 404, 409, 410, 429, 500, 502);
    List<String> bodies =
        List.of("", "404 page not found", "<html></html>", "{}", "{\"code\":\"lease-not-found\"}");
    ObjectNode fault = http(dice.pick(List.of("intercept_request", "intercept_answer")), "");
    int status = dice.pick(statuses);
    String body = dice.pick(bodies);
    // Clients must believe Lockstep's own pair of status and code, because mocks send only that.
    return fault
        .put("status", status)
        .put("text", status == 404 ? body.replace("lease", "route") : body);
  }

  private static ObjectNode requests(Dice dice) {
    if (dice.percent(10)) {
      return http("duplicate_request", ACQUIRE);
    }
    String action =
        dice.pick(
            List.of("drop_request", "delay_request", "refuse", "drop_answer", "delay_answer"));
    boolean all = dice.percent(40);
    ObjectNode fault = http(action, all ? "" : dice.pick(CALLS)).put("outage", all);
    return action.equals("delay_answer") ? fault.put("ms", dice.between(50, 2_500)) : fault;
  }

  private static ObjectNode onNodes(Dice dice, ObjectNode fault, int endpoints) {
    boolean minority = endpoints == 3 && dice.percent(50);
    return minority ? fault.put("node", dice.between(0, 1)) : fault.put("outage", true);
  }

  private static ObjectNode http(String action, String match) {
    return step("fault").put("action", action).put("match", match);
  }

  private static ObjectNode step(String action) {
    return DrivenClient.command(action);
  }
}
