package io.lockstep.system.packaging;

import static io.lockstep.system.packaging.Checkout.JDK;
import static io.lockstep.system.packaging.Checkout.TOOLS;
import static io.lockstep.system.packaging.Checkout.TOP;
import static io.lockstep.system.packaging.Checkout.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Installs and checks each file of a release as a user would. */
class InstallIT {
  @RegisterExtension final AssembledRelease release = new AssembledRelease();
  @TempDir Path home;
  private NewUser user;

  @BeforeEach
  void createUser() {
    user = release.newUser(home);
  }

  @Test
  void checksumsCoverEachDownload() throws Exception {
    assertEquals(
        user.run("cd \"$DIST\" && ls -d lockstep* | sed 's/$/: OK/'"),
        user.run("cd \"$DIST\" && sha256sum --check SHA256SUMS"));
  }

  @Test
  void archivesTakeALockWithTheirOwnJava() throws Exception {
    user.removeJavaFromPath();
    TestNodeProcess node = release.startNode();
    String script =
        """
        [ -z "$(command -v java)" ]
        mkdir cli; tar -xzf "$DIST"/lockstep-cli-*-linux-*.tar.gz -C cli --strip-components 1
        export LOCKSTEP_CLI_JAVA_OPTS=-XshowSettings:properties
        cli/bin/lockstep lock report --timeout 1m -- printenv LOCKSTEP_LOCK_TOKEN 2> settings
        sed -n 's/^ *java.home = //p' settings
        cli/bin/lockstep version
        "$SERVER/bin/lockstep" version
        """;

    List<String> lines = user.run(script).lines().toList();

    String cluster = Http.get(node.uri("/v1/cluster"), Program.BOUND).body();
    JsonNode member = new ObjectMapper().readTree(cluster).at("/members/0");
    String commit = member.path("commit").asText();
    assertTrue(commit.matches("\\p{XDigit}{12,}(-dirty)?") || !Files.exists(TOP.resolve(".git")));
    assertEquals(VERSION, member.path("version").asText());
    String version = "Lockstep " + VERSION + (commit.isEmpty() ? "" : " (commit " + commit + ")");
    String runtime = home.resolve("cli/runtime").toRealPath().toString();
    assertLinesMatch(List.of("[1-9]\\d*", runtime, version, version), lines);
    assertEquals(
        release.server().resolve("runtime/bin/java").toRealPath(),
        Path.of("/proc/" + node.pid() + "/exe").toRealPath());
  }

  @Test
  void runtimeHasEachModuleThatTheServerUses() throws Exception {
    String script =
        """
        cd "$SERVER"
        "$JDK/bin/jdeps" -J-XX:TieredStopAtLevel=1 --ignore-missing-deps --list-deps \\
          lib/{,cli/}*-"$VERSION".jar | tr -d ' ' | cut -d / -f 1 | sort -u > ~/used
        grep -q java.net.http ~/used
        runtime/bin/java --list-modules | cut -d @ -f 1 | sort | comm -23 ~/used -
        """;
    assertEquals("", user.set("JDK", JDK).run(script));
  }

  @Test
  void runtimeTrustsOnlyThePublicAuthorities() throws Exception {
    String count = "\"$SERVER/runtime/bin/keytool\" -list -cacerts | grep -c trustedCertEntry";
    assertEquals(user.run("ls /usr/share/ca-certificates/mozilla | wc -l"), user.run(count));
  }

  @ParameterizedTest
  @ValueSource(strings = {"lockstep", "lockstep-cli"})
  void debianPackagesHaveTheArchivesAndTheirDocuments(String name) throws Exception {
    String script =
        """
        check() { # check ARCHITECTURE ARCHIVE
          mkdir "$1"; cd "$1"
          dpkg-deb --raw-extract "$DIST/${NAME}_"*"_$1.deb" root
          tar -xzf "$DIST/$2"
          find "$NAME-$VERSION/bin" -name 'lockstep*' ! -name lockstep-run \\
            -exec sed -i '1s|.*bash.*|#!/bin/bash -p|' {} +
          diff -r --no-dereference "$NAME-$VERSION" "root/opt/$NAME"
          [ -x "root$(readlink root/usr/bin/lockstep)" ]
          zcat "root/usr/share/doc/$NAME/changelog.gz" | cmp - "$NAME-$VERSION/CHANGELOG.md"
          grep -q 'Apache License' "root/usr/share/doc/$NAME/copyright"
          grep -c '^Recommends:.*java' root/DEBIAN/control || true
          cd ..
        }
        check all "$NAME-$VERSION.tar.gz"
        architecture=$(dpkg --print-architecture)
        check "$architecture" "$NAME-$VERSION-linux-$architecture.tar.gz"
        """;
    assertEquals("1\n0\n", user.set("NAME", name).run(script), "only the first asks for Java");
  }

  @ParameterizedTest
  @ValueSource(strings = {"lockstep", "lockstep-cli"})
  void packagesForAProcessorHaveLockstepRunAndTheLicenseOfGo(String name) throws Exception {
    String script =
        """
        architecture=$(dpkg --print-architecture)
        tar -xzf "$DIST/$NAME-$VERSION-linux-$architecture.tar.gz" --strip-components 1
        dpkg-deb --extract "$DIST/${NAME}_"*"_$architecture.deb" root
        for file in bin/lockstep-run "root$(readlink root/usr/bin/lockstep-run)"; do
          cmp "$file" "$DIST/lockstep-run-$VERSION-linux-$architecture"
          "$file" --version
        done
        for file in licenses/go.txt root/usr/share/doc/*/copyright "$DIST"/*-licenses.txt; do
          grep -q 'The Go Authors' "$file"
        done
        """;
    String version = ".* " + Pattern.quote(VERSION) + "( .*)?";
    assertLinesMatch(
        List.of(version, version), user.set("NAME", name).run(script).lines().toList());
  }

  @Test
  void eachArchiveOfTheServerHasLockstepRunForTheImagesOfBothProcessors() throws Exception {
    String script =
        """
        tar -xzf "$DIST/lockstep-$VERSION.tar.gz" --strip-components 1
        for native in native "$SERVER/native"; do
          cmp "$native/x86_64/lockstep-run" "$DIST/lockstep-run-$VERSION-linux-amd64"
          cmp "$native/aarch64/lockstep-run" "$DIST/lockstep-run-$VERSION-linux-arm64"
        done
        find . -name lockstep-run | sort
        """;
    assertEquals("./native/aarch64/lockstep-run\n./native/x86_64/lockstep-run\n", user.run(script));
  }

  /** The package's script sees its own /opt, and cannot create users or folders. */
  @Test
  void debianPackageTrainsAClassCacheForAllUsersAtItsInstallation() throws Exception {
    Tools.requireRoot();
    String script =
        """
        dpkg-deb --raw-extract "$DIST/lockstep_"*"_$(dpkg --print-architecture).deb" root
        mount --bind root/opt /opt
        mkdir stubs
        for name in getent install systemctl; do ln -s /bin/true "stubs/$name"; done
        (umask 077; PATH=$PWD/stubs:$PATH root/DEBIAN/postinst configure >&2)
        cd /
        ls /opt/lockstep/lockstep.aot
        setpriv --reuid 65534 --regid 65534 --clear-groups lockstep prepare --quick 2>&1
        """;
    user.set("PATH", "/opt/lockstep/bin:/usr/bin:/bin").set("SCRIPT", script);
    assertEquals("/opt/lockstep/lockstep.aot\n", user.run("unshare --mount bash -ec \"$SCRIPT\""));
  }

  /** dpkg gets a root of its own, and the scripts see that root's /opt. */
  @Test
  void debianPackageWithoutJavaPreparesOnlyAfterDpkgHasConfiguredAllPackages() throws Exception {
    Tools.requireRoot();
    String script =
        """
        mkdir -p root/opt root/var/lib/dpkg stubs zz-java/DEBIAN
        for name in getent install systemctl; do ln -s /bin/true "stubs/$name"; done
        printf '%s\\n' 'Package: zz-java' 'Version: 1' 'Architecture: all' 'Maintainer: test' \\
          'Description: test' > zz-java/DEBIAN/control
        printf '#!/bin/sh\\necho java >> /opt/order\\n' > zz-java/DEBIAN/postinst
        chmod 755 zz-java/DEBIAN zz-java/DEBIAN/postinst
        dpkg-deb --build zz-java >&2
        mount --bind root/opt /opt
        dpkg=(dpkg --root "$PWD/root" --log /dev/null --force-script-chrootless,depends)
        PATH=$PWD/stubs:/usr/sbin:/sbin:$PATH
        "${dpkg[@]}" --unpack "$DIST"/lockstep_*_all.deb zz-java.deb >&2
        printf '#!/bin/sh\\necho "$1" >> /opt/order\\n' > /opt/lockstep/bin/lockstep
        "${dpkg[@]}" --configure lockstep zz-java >&2
        cat /opt/order
        """;
    user.set("PATH", "/usr/bin:/bin").set("SCRIPT", script);
    assertEquals("java\nprepare\n", user.run("unshare --mount bash -ec \"$SCRIPT\""));
  }

  @Test
  void checksumsCoverTheChart() throws Exception {
    String sums = Files.readString(release.dist().resolve("SHA256SUMS"));
    assertTrue(sums.contains("  lockstep-chart-" + VERSION + ".tgz\n"), sums);
  }

  @Test
  void archivesAndDebianPackagesHaveNoBrokenLink() throws Exception {
    String script =
        """
        unpack() { # unpack FILE
          case $1 in *.deb) dpkg-deb --fsys-tarfile "$1" ;; *) zcat "$1" ;; esac |
            tar -x --one-top-level="${1##*/}" --exclude=runtime --exclude='*/lib/*.jar'
        }
        for file in "$DIST"/lockstep-{,cli-}"$VERSION"*.tar.gz "$DIST"/*.deb; do
          unpack "$file"
        done
        find . -name CHANGELOG.md -printf '%h\\n'
        """;
    List<Path> programs = user.run(script).lines().map(home::resolve).toList();
    assertEquals(8, programs.size(), programs::toString);
    for (Path program : programs) {
      PackagedManual.assertLinksWork(program);
    }
  }

  @Test
  void billOfMaterialsHasTheHashOfEachJar() throws Exception {
    String bill = Files.readString(release.dist().resolve("lockstep-" + VERSION + ".cdx.json"));
    for (String line : user.run("sha256sum \"$SERVER\"/lib/{,cli/}*.jar").lines().toList()) {
      assertTrue(bill.contains(line.substring(0, line.indexOf(' '))), line);
    }
    assertFalse(bill.contains("junit"), "the bill lists a library of the tests");
  }

  @Test
  void billOfMaterialsIdentifiesThePartsThatAreNotJars() throws Exception {
    String java = user.run("source \"$SERVER/runtime/release\" && echo \"$JAVA_VERSION\"").strip();
    String readGo = "/opt/lockstep-tests/go-1.26/bin/go version \"$SERVER/bin/lockstep-run\"";
    String go = user.run(readGo).strip().replaceFirst(".*: go([\\d.]+).*", "$1");
    String uplot =
        Checkout.read("http-api/src/main/resources/io/lockstep/http/docs/console/lib/uplot.js")
            .replaceFirst("(?s).*?uPlot \\(v([\\d.]+)\\).*", "$1");
    Path bill = release.dist().resolve("lockstep-" + VERSION + ".cdx.json");
    List<String> identifiers =
        new ObjectMapper()
            .readTree(bill.toFile())
            .path("components")
            .valueStream()
            .map(part -> (part.path("purl").asText() + " " + part.path("cpe").asText()).strip())
            .filter(line -> !line.startsWith("pkg:maven/"))
            .sorted()
            .toList();

    assertLinesMatch(
        List.of(
            "pkg:generic/lockstep-run@" + VERSION,
            "pkg:generic/oracle/openjdk@%s cpe:2.3:a:oracle:openjdk:%1$s:*:*:*:*:*:*:*"
                .formatted(java),
            "pkg:golang/stdlib@%s cpe:2.3:a:golang:go:%1$s:-:*:*:*:*:*:*".formatted(go),
            "pkg:npm/htm@[\\d.]+",
            "pkg:npm/preact@[\\d.]+",
            "pkg:npm/uplot@" + uplot),
        identifiers);
  }

  @ParameterizedTest
  @CsvSource({
    "lockstep-bom,",
    "lockstep-client, io.lockstep.client",
    "lockstep-flink, io.lockstep.flink",
    "lockstep-spark, io.lockstep.spark",
    "lockstep-junit, io.lockstep.junit",
    "lockstep-server, io.lockstep.server",
    "lockstep-shedlock, io.lockstep.shedlock",
    "lockstep-spring-integration, io.lockstep.spring.integration",
    "lockstep-spring-boot-starter, io.lockstep.spring.boot"
  })
  void artifactHasAllThatMavenCentralDemands(String artifact, String module) throws Exception {
    String base =
        "%s/maven/io/lockstep/%s/%s/%2$s-%3$s".formatted(release.dist(), artifact, VERSION);
    String pom = Files.readString(Path.of(base + ".pom"));
    for (String element : List.of("name", "description", "licenses", "developers", "connection")) {
      assertTrue(pom.contains("<" + element + ">"), element);
    }
    assertTrue(pom.contains("\n  <url>" + Checkout.property("release.url") + "</url>"), pom);
    Pattern inherited = Pattern.compile("<parent>|<build>|<profiles>|>test<|>import<|\\{revision");
    assertFalse(inherited.matcher(pom).find(), pom);
    assertEquals(module == null, pom.contains("<dependencyManagement>"), pom);
    if (module != null) {
      assertTrue(ModuleFinder.of(Path.of(base + ".jar")).find(module).isPresent(), module);
      String folder = module.replace('.', '/');
      assertTrue(hasEntry(base + "-sources.jar", folder + "/package-info.java"));
      assertTrue(hasEntry(base + "-javadoc.jar", folder + "/package-summary.html"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"flink", "spark"})
  void adapterJarHasItsLibrariesRelocatedWithTheirNotices(String system) throws Exception {
    String script =
        """
        mkdir jar; cd jar
        "$JDK/bin/jar" -xf "$DIST/lockstep-$SYSTEM-$VERSION.jar"
        grep -q Jackson META-INF/NOTICE
        grep -q HttpComponents META-INF/NOTICE
        grep -q 'Apache License' META-INF/LICENSE
        find . -name '*.class' -not -path "./io/lockstep/$SYSTEM/*"
        sed -n '/<dependency>/p' "$DIST/maven/io/lockstep/lockstep-$SYSTEM/$VERSION"/*.pom
        """;

    assertEquals("", user.set("JDK", JDK).set("SYSTEM", system).run(script));
  }

  @Test
  void twineAcceptsTheWheelAndTheSdist() throws Exception {
    Program.assumeInstalled(TOOLS.resolve("twine"));
    String output = user.run(TOOLS + "/twine check --strict \"$DIST\"/lockstep_client-*");
    assertEquals(2, Pattern.compile("PASSED").matcher(output).results().count(), output);
  }

  @Test
  void keySignsTheChecksumsAndEachMavenArtifact() throws Exception {
    Tools.require("gpg", "gnupg");
    String script =
        """
        trap 'gpgconf --kill all' EXIT
        gpg --batch --passphrase '' --quick-generate-key test@example.com ed25519
        mkdir dist; cp -r "$DIST"/{maven,SHA256SUMS} dist
        "$TOP/packaging/sign" dist test@example.com
        "$JAVA_HOME/bin/jar" -xf dist/central-bundle.zip
        for file in dist/SHA256SUMS io/lockstep/*/*/*.{pom,jar}; do
          gpg --verify "$file.asc" "$file"
          echo "$file"
        done
        """;
    String verified = user.set("TOP", TOP).set("JAVA_HOME", JDK).run(script);
    assertEquals(1 + 1 + 8 * 4, verified.lines().count(), verified);
  }

  private static boolean hasEntry(String jar, String name) throws IOException {
    try (ZipFile file = new ZipFile(jar)) {
      return file.getEntry(name) != null;
    }
  }
}
