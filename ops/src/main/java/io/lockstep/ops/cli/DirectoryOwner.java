package io.lockstep.ops.cli;

import io.lockstep.ops.config.ErrorMessage;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives a data directory that root has created to the user who probably runs the node. That is the
 * first owner other than root of: the empty directory or its nearest existing parent; the directory
 * of the surviving member.
 */
final class DirectoryOwner {
  private final Path data;

  /** The outermost directory that the command creates; {@link #data} if that exists. */
  private final Path created;

  private final List<Path> models = new ArrayList<>();

  /** Call it before {@code data} is created. {@code survivor} is null for a restore. */
  DirectoryOwner(Path data, @Nullable Path survivor) {
    this.data = data;
    Path outermost = data;
    while (outermost.getParent() != null && Files.notExists(outermost.getParent())) {
      outermost = outermost.getParent();
    }
    this.created = outermost;
    models.add(data);
    models.add(Objects.requireNonNullElse(outermost.getParent(), data));
    if (survivor != null) {
      models.add(survivor);
    }
  }

  /** Changes the owner, and prints what an operator must do if another user runs the node. */
  void assign(PrintWriter out) {
    if (!belongsToRoot(data.resolve("format"))) {
      return;
    }
    String owner = "root";
    try {
      Path model = models.stream().filter(path -> !belongsToRoot(path)).findFirst().orElse(null);
      if (model != null) {
        PosixFileAttributes wanted = Files.readAttributes(model, PosixFileAttributes.class);
        changeOwner(wanted);
        owner = wanted.owner().getName();
      }
    } catch (IOException | UncheckedIOException refused) {
      out.println("cannot change the owner of " + data + ": " + ErrorMessage.of(refused));
    }
    out.println(
        "the directory belongs to the user "
            + owner
            + ". If another user runs the node, run: chown -RH "
            + (owner.equals("lockstep") ? "USER" : "lockstep")
            + ": "
            + quoted(created));
  }

  /** Changes each directory after its contents, so that the user cannot replace those meanwhile. */
  private void changeOwner(PosixFileAttributes wanted) throws IOException {
    List<Path> paths;
    Path top = created.toRealPath();
    try (Stream<Path> tree = Files.walk(top)) {
      paths = tree.filter(path -> !path.startsWith(top.resolve("lost+found"))).toList();
    }
    for (Path path : paths.reversed()) {
      PosixFileAttributeView view =
          Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
      view.setGroup(wanted.group());
      view.setOwner(wanted.owner());
    }
  }

  private static boolean belongsToRoot(Path path) {
    try {
      return Files.getAttribute(path, "unix:uid").equals(0);
    } catch (IOException | UnsupportedOperationException unknown) {
      return false;
    }
  }

  private static String quoted(Path path) {
    String text = path.toString();
    return text.matches("[\\w/.+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
