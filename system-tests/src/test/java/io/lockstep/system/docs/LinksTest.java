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
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that each relative link in a Markdown file leads to an existing file and heading. */
class LinksTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Set<String> NOT_SOURCES = Set.of("target", "dist", "data", "node_modules");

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
    // The packages install this page beside the folder docs.
    Path folder = page.equals(ROOT.resolve("packaging/README.md")) ? ROOT : page.getParent();
    return Links.broken(page, folder);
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
