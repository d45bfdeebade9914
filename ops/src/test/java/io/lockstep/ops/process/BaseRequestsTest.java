package io.lockstep.ops.process;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toCollection;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Fails if {@link LargestRequestsIT} lacks an operation: add it to {@code base-requests.txt}. */
class BaseRequestsTest {
  private static final Path ETCD = Path.of("../http-api/src/main/java/io/lockstep/http/etcd");

  @Test
  void everyOperationOfTheDocumentHasARequest() throws IOException {
    Set<String> covered =
        BaseRequest.all().stream()
            .filter(request -> !request.isEtcd())
            .map(BaseRequest::operation)
            .collect(toCollection(TreeSet::new));
    assertEquals(ApiSchemas.operations().keySet(), covered);
  }

  /** The first label of each case is the call's name; further labels are aliases. */
  @Test
  void everyCallOfEtcdHasARequest() throws IOException {
    List<String> targets = etcdRequests().map(BaseRequest::target).toList();
    Set<String> calls = findInEtcdSources("case \"([a-z][a-z/-]*)\"");
    assertTrue(calls.size() >= 40, "the pattern finds the calls: " + calls);
    calls.removeIf(call -> targets.contains("/v3/" + call) || targets.contains("/v3/auth/" + call));
    assertEquals(Set.of(), calls);
  }

  @Test
  void everyFieldOfEtcdIsInARequest() throws IOException {
    String bodies = etcdRequests().map(BaseRequest::body).collect(joining());
    Set<String> fields =
        findInEtcdSources(
            "\\.(?:bytes|texts?|number|flag|enumIndex(?:es)?|messages?)\\(\"(\\w+)\"");
    assertTrue(fields.size() >= 40, "the pattern finds the fields: " + fields);
    fields.removeIf(field -> bodies.contains('"' + field + "\":"));
    assertEquals(Set.of(), fields);
  }

  private static Stream<BaseRequest> etcdRequests() throws IOException {
    return BaseRequest.all().stream().filter(BaseRequest::isEtcd);
  }

  private static Set<String> findInEtcdSources(String regex) throws IOException {
    Set<String> found = new TreeSet<>();
    try (Stream<Path> files = Files.list(ETCD)) {
      for (Path file : files.toList()) {
        Pattern.compile(regex)
            .matcher(Files.readString(file))
            .results()
            .forEach(match -> found.add(match.group(1)));
      }
    }
    return found;
  }
}
