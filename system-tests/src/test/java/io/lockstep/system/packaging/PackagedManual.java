package io.lockstep.system.packaging;

import static io.lockstep.system.packaging.Checkout.TOP;
import static io.lockstep.system.packaging.Checkout.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.docs.Links;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks the Markdown files of an unpacked archive or Debian package. */
final class PackagedManual {
  private static final Pattern LINK_TO_SOURCES =
      Pattern.compile(
          Pattern.quote("](" + Checkout.property("release.url") + "/blob/v" + VERSION + "/")
              + "([^)#\\s]+)");

  /** An operator reads these without a network. */
  private static final Pattern SERVER_FILES =
      Pattern.compile("(docs|examples|SECURITY.md|ops/src/main/(prometheus|grafana|systemd)).*");

  private PackagedManual() {}

  static void assertLinksWork(Path program) throws IOException {
    boolean server = Files.exists(program.resolve("systemd"));
    List<Path> pages;
    try (Stream<Path> files = Files.walk(program)) {
      pages = files.filter(file -> file.toString().endsWith(".md")).toList();
    }
    assertTrue(pages.contains(program.resolve(server ? "docs/README.md" : "README.md")));
    for (Path page : pages) {
      assertEquals(List.of(), Links.broken(page, page.getParent()), page::toString);
      for (MatchResult link : LINK_TO_SOURCES.matcher(Files.readString(page)).results().toList()) {
        String file = link.group(1);
        assertTrue(Files.exists(TOP.resolve(file)), page + " links to " + file);
        assertFalse(server && SERVER_FILES.matcher(file).matches(), program + " lacks " + file);
      }
    }
  }
}
