package io.lockstep.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.ops.config.Defaults;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/**
 * Compares the examples for Docker, Kubernetes and systemd, which the build cannot run, with the
 * program and with each other.
 */
class ExamplesTest {
  private static final Path EXAMPLES = Path.of("..", "examples");

  /** Debian's Python has a YAML parser (python3-yaml); this project's libraries have none. */
  private static final String YAML_TO_JSON =
      """
      import json, sys, yaml
      print(json.dumps(list(yaml.safe_load_all(sys.stdin))))
      """;

  private static JsonNode yaml(String file) throws Exception {
    Path python = Path.of("/usr/bin/python3");
    Assumptions.assumeTrue(
        Files.exists(python)
            && new ProcessBuilder(python.toString(), "-c", "import yaml").start().waitFor() == 0,
        "needs python3-yaml");
    Process process =
        new ProcessBuilder(python.toString(), "-c", YAML_TO_JSON)
            .redirectInput(EXAMPLES.resolve(file).toFile())
            .redirectErrorStream(true)
            .start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), text);
    return new ObjectMapper().readTree(text);
  }

  /** Parses the options of a node, as the program does at a start. */
  private static CommandLine.ParseResult node(Map<String, String> environment, String... options) {
    CommandLine program = Main.program();
    CommandLine node = program.getSubcommands().get("node");
    Defaults defaults = Defaults.of(options, environment, node);
    assertEquals(List.of(), defaults.unknownVariables());
    node.setDefaultValueProvider(defaults);
    List<String> arguments = new ArrayList<>(List.of("node"));
    arguments.addAll(List.of(options));
    return program.parseArgs(arguments.toArray(String[]::new)).subcommand();
  }

  private static String value(CommandLine.ParseResult node, String option) {
    return node.commandSpec().findOption(option).getValue();
  }

  private static String port(String address) {
    return address.substring(address.lastIndexOf(':') + 1);
  }

  @Test
  void configurationFileHasOptionsOfTheProgram() {
    CommandLine.ParseResult node = node(Map.of(), "--config=" + EXAMPLES.resolve("n1.properties"));
    assertEquals("n1", value(node, "--id"));
    assertTrue(value(node, "--cluster").contains("n1=" + value(node, "--peer")));
  }

  @Test
  void dockerImageHasThePortsAndTheUserOfTheKubernetesExample() throws Exception {
    String dockerfile = Files.readString(EXAMPLES.resolve("docker/Dockerfile"));
    JsonNode pod = statefulSets().getFirst().at("/spec/template/spec");
    Matcher user = Pattern.compile("(?m)^USER (\\d+):(\\d+)$").matcher(dockerfile);
    assertTrue(user.find(), dockerfile);
    assertEquals(pod.at("/securityContext/runAsUser").asText(), user.group(1));
    assertEquals(pod.at("/securityContext/fsGroup").asText(), user.group(2));
    JsonNode ports = pod.at("/containers/0/ports");
    assertTrue(
        dockerfile.contains(
            "EXPOSE "
                + ports.at("/0/containerPort").asText()
                + " "
                + ports.at("/1/containerPort").asText()
                + "\n"),
        dockerfile);
  }

  @Test
  void composeFileStartsMembersOfOneCluster() throws Exception {
    JsonNode services = yaml("docker/compose.yaml").get(0).get("services");
    assertEquals(3, services.size());
    for (Map.Entry<String, JsonNode> service : services.properties()) {
      Map<String, String> environment = new TreeMap<>();
      for (Map.Entry<String, JsonNode> set : service.getValue().get("environment").properties()) {
        environment.put(set.getKey(), set.getValue().asText());
      }
      assertEquals("[\"node\"]", service.getValue().get("command").toString());
      CommandLine.ParseResult node = node(environment);
      String id = value(node, "--id");
      assertEquals(service.getKey(), id);
      assertEquals(
          service.getValue().get("stop_grace_period").asText(),
          environment.get("LOCKSTEP_STOP_TIMEOUT"));
      String member = id + "=" + id + ":" + port(value(node, "--peer"));
      assertTrue(List.of(value(node, "--cluster").split(",")).contains(member), member);
      String published = service.getValue().at("/ports/0").asText();
      assertEquals(port(value(node, "--client")), port(published));
      assertTrue(published.contains(":" + port(value(node, "--client-url")) + ":"), published);
      String volumes = service.getValue().get("volumes").toString();
      assertTrue(volumes.contains(id + ":" + Path.of(value(node, "--data")).getParent()), volumes);
      assertTrue(volumes.contains("/" + id + ":" + value(node, "--tls") + ":ro"), volumes);
    }
  }

  @Test
  void composeFileLimitsTheMemoryAndLeavesRoomBesideTheHeap() throws Exception {
    for (JsonNode service : yaml("docker/compose.yaml").get(0).get("services")) {
      int heap = mebibytes(service.at("/environment/LOCKSTEP_HEAP").asText());
      assertTrue(mebibytes(service.get("mem_limit").asText()) >= heap + heap / 4 + 256);
    }
  }

  private static int mebibytes(String size) {
    return Integer.parseInt(size.replaceFirst("[mg]$", "")) * (size.endsWith("g") ? 1024 : 1);
  }

  @Test
  void composeFileMakesTheAdministratorWithTheCertificateAndPortOfAMember() throws Exception {
    JsonNode variables = yaml("docker/compose.yaml").get(0).at("/services/n1/environment");
    String command =
        "n1 lockstep user put alice --roles root --certs %s --endpoints localhost:%s"
            .formatted(
                variables.get("LOCKSTEP_TLS").asText(),
                port(variables.get("LOCKSTEP_CLIENT").asText()));
    for (String file : List.of("examples/docker/compose.yaml", "packaging/try-release")) {
      assertTrue(Files.readString(Path.of("..", file)).contains(command), file);
    }
  }

  @Test
  void secondComposeFilePublishesZooKeepersPortOfEachNode() throws Exception {
    JsonNode added = yaml("docker/compose.zookeeper.yaml").get(0).get("services");
    List<String> published = new ArrayList<>();
    for (var service : yaml("docker/compose.yaml").get(0).get("services").properties()) {
      JsonNode more = added.get(service.getKey());
      Map<String, String> environment = new TreeMap<>();
      for (JsonNode part : List.of(service.getValue(), more)) {
        part.get("environment")
            .properties()
            .forEach(set -> environment.put(set.getKey(), set.getValue().asText()));
      }
      String ports = more.at("/ports/0").asText();
      assertEquals("0.0.0.0:" + port(ports), value(node(environment), "--zookeeper"));
      published.add(ports.split(":", -1)[1]);
    }
    assertEquals(List.of("2181", "2182", "2183"), published);
  }

  @Test
  void dockerImageHasTheLicensesOfItsLibraries() throws Exception {
    String dockerfile = Files.readString(EXAMPLES.resolve("docker/Dockerfile"));
    List<String> copied = new ArrayList<>();
    Pattern.compile("(?m)^COPY (.+) \\S+$")
        .matcher(dockerfile)
        .results()
        .forEach(copy -> copied.addAll(List.of(copy.group(1).split(" "))));
    assertTrue(copied.containsAll(List.of("licenses", "THIRD-PARTY.txt")), dockerfile);
    String command = "tar -c " + String.join(" ", copied) + " examples/docker/Dockerfile";
    assertTrue(dockerfile.contains(command), command);
    assertTrue(
        Files.readString(Path.of("..", "docs/how-to/install.md")).contains(command), command);
  }

  @Test
  void podsFindEachOtherAndTheirFiles() throws Exception {
    List<JsonNode> sets = statefulSets();
    for (JsonNode set : sets) {
      JsonNode container = set.at("/spec/template/spec/containers/0");
      String domain = set.at("/spec/serviceName").asText();
      assertTrue(service(domain).at("/spec/publishNotReadyAddresses").asBoolean());
      assertEquals(set.at("/spec/template/metadata/labels"), set.at("/spec/selector/matchLabels"));
      CommandLine.ParseResult node = nodeOf(set);
      String address = podName(set) + "." + domain + ":" + port(value(node, "--peer"));
      assertEquals(address, value(node, "--peer-address"));
      List<String> founders = List.of(value(node, "--cluster").split(","));
      assertEquals(sets.size(), founders.size());
      assertTrue(founders.contains(value(node, "--id") + "=" + address), address);
      assertEquals(port(value(node, "--client")), container.at("/ports/0/containerPort").asText());
      assertEquals(port(value(node, "--peer")), container.at("/ports/1/containerPort").asText());
      String client = service("lockstep").at("/spec/ports/0/port").asText();
      assertEquals("https://lockstep:" + client, value(node, "--join"));
      String mounts = container.get("volumeMounts").toString();
      assertTrue(mounts.contains("\"" + Path.of(value(node, "--data")).getParent() + "\""), mounts);
      assertTrue(mounts.contains("\"" + value(node, "--tls") + "\""), mounts);
    }
  }

  @Test
  void eachPodMountsOnlyItsOwnPrivateKey() throws Exception {
    for (JsonNode set : statefulSets()) {
      assertEquals(1, set.at("/spec/replicas").asInt(), "all replicas have the same volumes");
      JsonNode pod = set.at("/spec/template/spec");
      assertEquals(1, pod.get("volumes").size());
      assertEquals(
          "lockstep-" + value(nodeOf(set), "--id") + "-tls",
          pod.at("/volumes/0/secret/secretName").asText());
      assertFalse(pod.toString().contains("subPath"), "a subPath gets no renewed certificate");
    }
  }

  @Test
  void noUpdateOrEvictionStopsASecondMember() throws Exception {
    List<JsonNode> sets = statefulSets();
    JsonNode budget = object("PodDisruptionBudget", "lockstep").get("spec");
    assertEquals(sets.size() - 1, budget.path("minAvailable").asInt());
    assertEquals("{\"app\":\"lockstep\"}", budget.at("/selector/matchLabels").toString());
    for (JsonNode set : sets) {
      assertEquals("OnDelete", set.at("/spec/updateStrategy/type").asText());
      assertEquals("lockstep", set.at("/spec/template/metadata/labels/app").asText());
    }
  }

  /** Runs the container's command with a shell in place of the launcher. */
  @ParameterizedTest
  @CsvSource({"'kill -TERM $PPID; exec sleep 60',0", "exit 71,71"})
  void containerReportsACleanStopAsSuccessAndKeepsOtherStatuses(String node, int status)
      throws Exception {
    List<String> command = new ArrayList<>();
    statefulSets()
        .getFirst()
        .at("/spec/template/spec/containers/0/command")
        .forEach(word -> command.add(word.asText()));
    String dockerfile = Files.readString(EXAMPLES.resolve("docker/Dockerfile"));
    assertTrue(dockerfile.contains("ENTRYPOINT [\"" + command.removeLast() + "\"]"), dockerfile);
    assertTrue(
        dockerfile.matches("(?s).*apt-get install[^\n]* " + command.getFirst() + " .*"),
        dockerfile);
    Assumptions.assumeTrue(Files.exists(Path.of("/usr/bin/tini")), "needs tini");
    command.addAll(List.of("sh", "-c", node));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(status, process.waitFor(), output);
  }

  private static String podName(JsonNode set) {
    return set.at("/metadata/name").asText() + "-0";
  }

  /** Parses the arguments of the pod, with its variables replaced as Kubernetes does. */
  private static CommandLine.ParseResult nodeOf(JsonNode set) {
    JsonNode container = set.at("/spec/template/spec/containers/0");
    Map<String, String> fields =
        Map.of(
            "metadata.name",
            podName(set),
            "metadata.namespace",
            "default",
            "metadata.labels['member']",
            set.at("/spec/template/metadata/labels/member").asText());
    List<String> options = new ArrayList<>();
    container.get("args").forEach(each -> options.add(each.asText()));
    for (JsonNode variable : container.get("env")) {
      String field = variable.at("/valueFrom/fieldRef/fieldPath").asText();
      String value = field.isEmpty() ? variable.get("value").asText() : fields.get(field);
      options.replaceAll(each -> each.replace("$(" + variable.get("name").asText() + ")", value));
    }
    assertEquals("node", options.removeFirst());
    assertFalse(options.toString().contains("$("), options.toString());
    return node(Map.of(), options.toArray(String[]::new));
  }

  private static List<JsonNode> statefulSets() throws Exception {
    List<JsonNode> sets =
        objects().stream().filter(each -> each.get("kind").asText().equals("StatefulSet")).toList();
    assertFalse(sets.isEmpty());
    return sets;
  }

  private static List<JsonNode> objects() throws Exception {
    List<JsonNode> objects = new ArrayList<>();
    for (JsonNode document : yaml("kubernetes/lockstep.yaml")) {
      if (document.has("items")) {
        document.get("items").forEach(objects::add);
      } else {
        objects.add(document);
      }
    }
    return objects;
  }

  private static JsonNode service(String name) throws Exception {
    return object("Service", name);
  }

  private static JsonNode object(String kind, String name) throws Exception {
    for (JsonNode each : objects()) {
      if (each.get("kind").asText().equals(kind)
          && each.at("/metadata/name").asText().equals(name)) {
        return each;
      }
    }
    throw new AssertionError("no " + kind + " " + name);
  }
}
