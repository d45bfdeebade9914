package io.lockstep.system.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that each relative link in a Markdown file leads to an existing file and heading. */
class LinksTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Set<String> NOT_SOURCES = Set.of("target", "dist", "data", "node_modules");
  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern CODE_SPAN = Pattern.compile("`[^`\n]*`");
  private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?![a-z]+:)([^)\\s]+)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

  @Test
  void noPageHasABrokenLink() throws IOException {
    List<Path> pages = pages();
    assertTrue(pages.contains(ROOT.resolve("docs/README.md")), "the manual is found: " + pages);
    List<String> broken = new ArrayList<>();
    for (Path page : pages) {
      brokenLinks(page).forEach(link -> broken.add(ROOT.relativize(page) + ": " + link));
    }
    assertEquals(List.of(), broken);
  }

  @Test
  void missingFilesAndHeadingsAreReported(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("b.md"), "## `GET /v1/a_b`\n# Two\n# Two\n```\n# Code\n```\n");
    String text =
        """
        # Own title
        [ok](b.md#get-v1a_b) [ok](b.md#two-1) [ok](#own-title) [ok](https://example.org) `[x](y)`
        [file](c.md) [`heading`](b.md#three) [comment](b.md#code) [own](#two)
        """;
    assertEquals(
        List.of("c.md", "b.md#three", "b.md#code", "#two"),
        brokenLinks(Files.writeString(folder.resolve("a.md"), text)));
  }

  private static List<String> brokenLinks(Path page) throws IOException {
    String prose = CODE_SPAN.matcher(withoutCodeBlocks(page)).replaceAll("");
    // The packages install this page beside the folder docs.
    Path folder = page.equals(ROOT.resolve("packaging/README.md")) ? ROOT : page.getParent();
    List<String> broken = new ArrayList<>();
    for (String link : matches(RELATIVE_LINK, prose)) {
      String[] parts = link.split("#", 2);
      Path target = parts[0].isEmpty() ? page : folder.resolve(parts[0]);
      if (!Files.exists(target) || (parts.length == 2 && !anchors(target).contains(parts[1]))) {
        broken.add(link);
      }
    }
    return broken;
  }

  /** The anchors of the headings, by GitHub's rules. A repeated heading gets a number. */
  private static Set<String> anchors(Path page) throws IOException {
    Set<String> anchors = new HashSet<>();
    for (String heading : matches(HEADING, withoutCodeBlocks(page))) {
      String name =
          heading.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-');
      String anchor = name;
      for (int number = 1; !anchors.add(anchor); number++) {
        anchor = name + "-" + number;
      }
    }
    return anchors;
  }

  private static String withoutCodeBlocks(Path page) throws IOException {
    return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
  }

  private static List<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }

  /** Skips the output of builds and nodes, which other tests may change meanwhile. */
  private static List<Path> pages() throws IOException {
    List<Path> pages = new ArrayList<>();
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            String name = ROOT.relativize(folder).getFileName().toString();
            boolean hidden = name.startsWith(".") && !name.equals(".github");
            return hidden || NOT_SOURCES.contains(name)
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (file.toString().endsWith(".md")) {
              pages.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return pages;
  }
}
