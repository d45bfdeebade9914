package io.lockstep.system.packaging;

import static io.lockstep.system.packaging.Checkout.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the packed Helm chart without Kubernetes. */
class HelmChartIT {
  private static final String TEMPLATE = "helm template lockstep lockstep-chart-*.tgz ";

  @TempDir static Path home;
  private static NewUser user;

  @BeforeAll
  static void pack() throws Exception {
    user = Chart.user(home);
  }

  @Test
  void lintAcceptsTheDefaultsEveryOptionAndTheValuesOfThePage() throws Exception {
    List<String> blocks = List.of("repository:", "certManager:", "backup:\n", "prometheus:");
    Files.write(home.resolve("page.yaml"), blocks.stream().map(Chart::block).toList());
    String script =
        """
        for values in /dev/null "$FIXTURES/every-option.yaml" page.yaml; do
          helm lint --strict --kube-version 1.27.0 lockstep-chart-*.tgz -f "$values"
          helm template lockstep lockstep-chart-*.tgz -f "$values" > /dev/null
        done
        """;
    assertEquals(List.of("0", "0", "0"), all("linted, (\\d+) chart", user.run(script)));
  }

  @Test
  void packedChartHasTheVersionAndDoesNotDependOnTheClock() throws Exception {
    String chart = user.run("helm show chart lockstep-chart-" + VERSION + ".tgz");
    assertEquals(List.of(VERSION, VERSION), all("(?m)^(?:version|appVersion): (.*)", chart));
    String listing = user.run("tar --utc --full-time -tvzf lockstep-chart-*.tgz");
    String time = Checkout.property("project.build.outputTimestamp").replaceAll("[TZ]", " ");
    assertEquals(List.of(time), distinct("(\\d{4}-\\S+ \\S+ )", listing));
  }

  @Test
  void chartFileKeepsTheDefaultImageOfTheReleasedChart() throws Exception {
    String repository = "image: \"(.*):";
    String released = user.run("helm template lockstep " + Chart.released());
    assertEquals(List.of("lockstep"), distinct(repository, released));
    assertEquals(List.of("lockstep"), distinct(repository, user.run(TEMPLATE)));
  }

  @ParameterizedTest
  @CsvSource({"https://github.com/Acme/Locks", "https://github.com/acme/locks.git/"})
  void imageAndChartAreAtThePlaceOfTheReleaseUrl(String url) throws Exception {
    String script =
        """
        cd "$(mktemp -d -p .)"; mkdir packaging
        cp -rL "$TOP"/packaging/{helm,common.bash} packaging; cp "$TOP/LICENSE" .
        sed 's|<release.url>[^<]*|<release.url>%s|' "$TOP/pom.xml" > pom.xml
        packaging/helm/pack --for-registry .
        source packaging/common.bash; chart_repository
        """
            .formatted(url);
    String output = user.run(script + TEMPLATE);
    assertTrue(output.startsWith("oci://ghcr.io/acme/charts\n"), output);
    assertEquals(List.of("ghcr.io/acme/locks:" + VERSION), distinct("image: \"(.*)\"", output));
  }

  @Test
  void pageBeginsWithThreeCommands() {
    String page = Checkout.read("docs/how-to/run-on-kubernetes.md");
    assertTrue(Pattern.compile("# .*\n\n```\n(.+\n){3}```").matcher(page).lookingAt());
  }

  @Test
  void enabledDependencySharesNoNameOrLabelWithItsParent() throws Exception {
    user.run(Chart.parent("lockstep-chart-*.tgz"));
    Files.writeString(home.resolve("shop/values.yaml"), Chart.block("lockstep:\n"));
    String template = "helm template shop shop --set lockstep.";
    String objects = user.run(template + "backup.enabled=true,lockstep.prometheus.monitor=true");
    // The job for certificates looks for a cluster with the other name.
    String own = objects.replaceAll("OTHER_NAME, value: \"shop\"|- data-shop-n1-0", "");
    assertEquals(List.of("shop-lockstep"), distinct("(shop(?!/charts)(?:-\\w+)?)", own));
    assertEquals("", user.run(template + "enabled=false").strip());
  }

  @Test
  void noPodHasAFixedUserOnOpenShift() throws Exception {
    String template =
        TEMPLATE + "-a security.openshift.io/v1 --set backup.enabled=true,restartAfterUpgrade=true";
    String ids = "(?:runAsUser|runAsGroup|fsGroup): (.*)";
    assertEquals(List.of(), all(ids, user.run(template)));
    assertEquals(List.of("10001"), distinct(ids, user.run(template + ",openShift=false")));
  }

  @Test
  void exampleIsTheOutputOfTheChart() throws Exception {
    assertEquals(
        user.run("\"$TOP/packaging/helm/print-example\""),
        Checkout.read("examples/kubernetes/lockstep.yaml"),
        "run packaging/helm/print-example > examples/kubernetes/lockstep.yaml");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          members=2                            | /members
          members=8                            | /members
          members=three                        | /members
          members=null                         | members
          replicas=3                           | replicas
          storage.class=fast                   | class
          storage.size=20GB                    | /storage/size
          heap=1Gi                             | /heap
          heap=64m                             | at least 128m
          heap=2g                              | needs 2816Mi
          resources.limits.memory=1.5G         | needs 1536Mi
          image.pullPolicy=always              | /image/pullPolicy
          zones={a,a}                          | /zones
          zones={a b}                          | /zones/0
          backup.every=7h                      | /backup/every
          backup.keep=30m                      | /backup/keep
          certManager.enabled=true             | needs certManager.issuer.name
          extraArgs={--cluster}                | /extraArgs/0
          extraArgs={--cluster=n1=a:1}         | the chart controls this option
          extraArgs={--data=/tmp}              | the chart controls this option
          extraArgs={--zone=a},zones={b}       | zones sets this option
          extraEnv[0].name=MEMBER              | the chart controls this variable
          enabled=false                        | condition: lockstep.enabled
          fullnameOverride=Locks               | cannot name a Service
          service.type=Headless                | /service/type
          service.loadBalancerSourceRanges={a} | /service/loadBalancerSourceRanges/0
          service.loadBalancerSourceRanges={::/0} | limits only a load balancer
          extraVolumes[0].name=data            | has a volume of this name
          certificates.clients={n4}            | belongs to a member
          podLabels.app=other                  | selects pods by this label
          """)
  void wrongValueIsRefusedWithItsCause(String value, String cause) throws Exception {
    try (Program helm = user.start(TEMPLATE + "--set '" + value + "'")) {
      helm.failsWith(cause);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          members=3                                                   | 30 | 30s
          terminationGracePeriodSeconds=null                          | 30 | 30s
          terminationGracePeriodSeconds=90                            | 90 | 90s
          extraEnv[0].name=LOCKSTEP_STOP_TIMEOUT,extraEnv[0].value=9s | 30 | 9s
          """)
  void membersKnowTheirTimeToStop(String value, String grace, String timeout) throws Exception {
    String objects = user.run(TEMPLATE + "--set '" + value + "'");
    assertEquals(
        List.of(grace, grace, grace), all("terminationGracePeriodSeconds: (\\d+)", objects));
    assertEquals(
        List.of(timeout, timeout, timeout),
        all("LOCKSTEP_STOP_TIMEOUT,?\\s+value: (\\w+)", objects));
  }

  @Test
  void plainPortsAreOpenOnlyOnRequest() throws Exception {
    assertEquals(List.of(), all("(-plain)", user.run(TEMPLATE + "--set zookeeper.enabled=true")));
    String objects = user.run(TEMPLATE + "--set zookeeper.plain=true,clientPlain=true");
    assertEquals(
        6, all("--(zookeeper-plain=0.0.0.0:2180|client-plain=0.0.0.0:2379)", objects).size());
    assertEquals(
        List.of("2180", "2379", "2180", "2379", "2180", "2379"),
        all("port: (\\d+), targetPort: \\w+-plain", objects));
  }

  @ParameterizedTest
  @CsvSource({"NodePort", "LoadBalancer"})
  void publishedServiceHasNoPlainPort(String type) throws Exception {
    String values = "--set zookeeper.plain=true,clientPlain=true,service.type=" + type;
    List<String> services =
        List.of(user.run(TEMPLATE + "-s templates/services.yaml " + values).split("---"));
    assertEquals(
        List.of(List.of("8400")),
        services.stream()
            .filter(service -> service.contains("type: " + type))
            .map(service -> all("port: (\\d+)", service))
            .toList());
  }

  @Test
  void zooKeepersPortIsOpenOnlyOnRequest() throws Exception {
    assertEquals(List.of(), all("(?i)(zookeeper)", user.run(TEMPLATE)));
    String objects = user.run(TEMPLATE + "--set zookeeper.enabled=true");
    assertEquals(List.of("2181", "2181", "2181"), all("--zookeeper=0.0.0.0:(\\d+)", objects));
    assertEquals(3, all("(name: zookeeper, containerPort: 2181)", objects).size());
    assertEquals(2, all("(port: 2181, targetPort: zookeeper)", objects).size());
  }

  @Test
  void releaseNameThatCannotNameAServiceIsRefused() throws Exception {
    try (Program helm = user.start("helm template lock.step lockstep-chart-*.tgz")) {
      helm.failsWith("cannot name a Service");
    }
  }

  @ParameterizedTest
  @CsvSource({"1,1", "3,3", "4,3", "5,5", "6,5", "7,7"})
  void allMembersShareTheLongestOddListOfFounders(int members, int founders) throws Exception {
    String objects = user.run(TEMPLATE + "--set members=" + members);
    List<String> lists = distinct("--cluster=(.*)", objects);
    assertEquals(1, lists.size(), lists::toString);
    assertEquals(founders, lists.getFirst().split(",").length);
    assertEquals(members, all("type: (OnDelete)", objects).size());
    assertEquals(members, distinct("secretName: (\\S+)", objects).size());
    assertEquals(List.of(String.valueOf(members - 1)), all("minAvailable: (\\d+)", objects));
  }

  @ParameterizedTest
  @CsvSource({"5m,1-59/5 * * * *", "1h,1 */1 * * *", "24h,1 */24 * * *"})
  void backupRunsOnceInEachPeriod(String every, String schedule) throws Exception {
    String values = "--set backup.enabled=true,backup.every=" + every;
    String job = user.run(TEMPLATE + "-s templates/backup.yaml " + values);
    assertEquals(List.of(schedule), all("schedule: (.*)", job));
    assertEquals(List.of(every), all("--every=(.*)", job));
  }

  @Test
  void backupsAndRestoresUseAnExistingClaim() throws Exception {
    String values = "--set backup.enabled=true,backup.storage.existingClaim=mine";
    String objects = user.run(TEMPLATE + values);
    assertFalse(objects.contains("kind: PersistentVolumeClaim"), objects);
    assertEquals(
        List.of("mine", "mine", "mine", "mine"), all("backups, .*claimName: \"(\\w+)", objects));
  }

  @Test
  void pageNamesOnlyValuesThatExist() throws Exception {
    String page = Checkout.read("docs/how-to/run-on-kubernetes.md");
    List<String> names = all("`((?:image|storage|backup|cert\\w+|service\\w*)\\.\\w+)", page);
    assertFalse(names.isEmpty());
    String values = user.run("helm show values lockstep-chart-*.tgz");
    for (String name : names) {
      String nested = "(?m)^" + name.replace(".", ":\n(  .*\n)*  ") + ":";
      assertTrue(Pattern.compile(nested).matcher(values).find(), name);
    }
  }

  private static List<String> all(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1)).toList();
  }

  private static List<String> distinct(String pattern, String text) {
    return all(pattern, text).stream().distinct().toList();
  }
}
