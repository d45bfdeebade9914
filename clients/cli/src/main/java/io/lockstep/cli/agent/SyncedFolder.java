package io.lockstep.cli.agent;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.lockstep.cli.agent.ValueFiles.Value;
import io.lockstep.cli.agent.WorkFolder.Location;
import io.lockstep.cli.common.CommandException;
import io.lockstep.client.WatchEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a prefix as a folder. Its path is a link to one of two copies. An update changes the
 * spare copy, and then replaces the link. So readers get a revision in one step, and the work grows
 * with the changes, not with the keys.
 *
 * <p>The spare copy gets a new name before it changes. So a reader that has resolved the link finds
 * the files of its revision under that path, or none.
 */
final class SyncedFolder implements Target {
  private static final String COPIES = "revisions";

  private record Copies(FolderCopy shown, FolderCopy spare) {}

  private final WorkFolder work;
  private final Path link;
  private final FileMode mode;
  private final Consumer<String> warnings;
  private final FolderContents contents;

  /** Null at the start and after a failure: the next update reads the disk. */
  private @Nullable Copies copies;

  SyncedFolder(WorkFolder work, String prefix, FileMode mode, Consumer<String> warnings) {
    this.work = work;
    this.link = work.location().target();
    this.mode = mode;
    this.warnings = warnings;
    this.contents = new FolderContents(prefix, this::markStale, warnings);
  }

  /** The path must be free, an empty directory, or the link of an earlier sync. */
  static void requireUsable(Location location) throws IOException {
    Path path = location.target();
    BasicFileAttributes present = Disk.attributes(path);
    if (present == null || linkedCopy(location) != null) {
      return;
    }
    if (!present.isDirectory()) {
      throw CommandException.usage(
          path + " exists, and 'kv sync' has not made it: remove it, or choose another path");
    }
    Object device = Files.getAttribute(location.parent(), "unix:dev");
    boolean isMounted = !device.equals(Files.getAttribute(path, "unix:dev"));
    if (isMounted || !Disk.list(path).isEmpty()) {
      throw CommandException.usage(
          "%s %s, so a link cannot replace it: give a new path, such as %s"
              .formatted(
                  path, isMounted ? "is a mount point" : "has other files", path.resolve("keys")));
    }
  }

  /** The copy to which the path links; null if it is no such link. */
  private static @Nullable Path linkedCopy(Location location) throws IOException {
    if (!Files.isSymbolicLink(location.target())) {
      return null;
    }
    Path copy = location.parent().resolve(Files.readSymbolicLink(location.target()));
    return location.work().resolve(COPIES).equals(copy.getParent()) ? copy : null;
  }

  @Override
  public void accept(WatchEvent event) {
    contents.accept(event);
  }

  private void markStale(Path name) {
    if (copies != null) {
      copies.shown().markStale(name);
      copies.spare().markStale(name);
    }
  }

  @Override
  public boolean isEmpty() {
    return contents.files().isEmpty();
  }

  @Override
  public boolean write(BeforeChange beforeChange) throws IOException {
    requireUsable(work.location());
    Copies before = copies;
    copies = null;
    if (before == null) {
      before = load();
    } else {
      before.shown().scanIfTouched();
    }
    FolderCopy shown = before.shown();
    FolderCopy next = before.spare();
    boolean isLinked = shown.root().equals(linkedCopy(work.location()));
    if (isLinked && shown.isCurrent()) {
      copies = before;
      return false;
    }
    next.renameTo(newCopyPath());
    next.scanIfTouched();
    next.update(shown);
    if (!isLinked) { // Fill both copies now, so that the first change is as cheap as later ones.
      shown.renameTo(newCopyPath());
      shown.update(next);
    }
    show(next.root(), beforeChange);
    shown.handOverForeignFiles(next);
    copies = new Copies(next, shown);
    return true;
  }

  private void show(Path copy, BeforeChange beforeChange) throws IOException {
    Disk.force(work.resolve(COPIES));
    Path next = work.resolve("next");
    Files.deleteIfExists(next);
    // A relative link also works where a container mounts the parent at another path.
    Files.createSymbolicLink(next, work.location().parent().relativize(copy));
    beforeChange.run();
    if (Files.isDirectory(link, NOFOLLOW_LINKS)) {
      Files.delete(link);
    }
    Files.move(next, link, ATOMIC_MOVE);
    Disk.force(work.location().parent());
  }

  /** Takes over what an earlier run or a failed update has left. */
  private Copies load() throws IOException {
    mode.applyToFolder(work.location().work());
    mode.applyToFolder(Disk.privateFolder(work.resolve(COPIES)));
    ValueFiles values = new ValueFiles(work.resolve("values"), mode);
    Disk.force(work.location().work());
    List<Path> roots = new ArrayList<>(Disk.list(work.resolve(COPIES)));
    roots.removeIf(root -> !Files.isDirectory(root, NOFOLLOW_LINKS));
    Path linked = linkedCopy(work.location());
    if (linked != null && roots.remove(linked)) {
      roots.add(0, linked);
    }
    while (roots.size() < 2) {
      roots.add(Disk.privateFolder(newCopyPath()));
    }
    Copies loaded = new Copies(scan(roots.get(0), values), scan(roots.get(1), values));
    Set<Value> used = new HashSet<>(loaded.shown().values());
    used.addAll(loaded.spare().values());
    values.keepOnly(used);
    return loaded;
  }

  private FolderCopy scan(Path root, ValueFiles values) throws IOException {
    FolderCopy copy = new FolderCopy(root, values, contents.files(), mode, this::moveAside);
    copy.scanIfTouched();
    return copy;
  }

  /** A revision alone could come twice, after a restore or a failed update. */
  private Path newCopyPath() {
    String unique = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    return work.resolve(COPIES).resolve(contents.revision() + "-" + unique);
  }

  private void moveAside(Path file) throws IOException {
    Path place =
        Files.createTempDirectory(work.location().work(), "kept-").resolve(file.getFileName());
    Files.move(file, place);
    warnings.accept(
        "a key needs the name of a file that 'kv sync' has not made. That file is now " + place);
  }
}
