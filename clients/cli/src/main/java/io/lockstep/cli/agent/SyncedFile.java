package io.lockstep.cli.agent;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;

import io.lockstep.cli.common.CommandException;
import io.lockstep.client.Bytes;
import io.lockstep.client.KeyValue;
import io.lockstep.client.WatchEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The value of one key in a file, which a rename replaces. */
final class SyncedFile implements Target {
  private final WorkFolder work;
  private final Path file;
  private final @Nullable FileMode mode;
  private @Nullable Bytes value;

  /** Without a mode, an existing file keeps its own, and a new one is private. */
  SyncedFile(WorkFolder work, @Nullable FileMode mode) {
    this.work = work;
    this.file = work.location().target();
    this.mode = mode;
  }

  static void requireUsable(Path file) throws IOException {
    BasicFileAttributes present = Disk.attributes(file);
    if (present != null && !present.isRegularFile()) {
      throw CommandException.usage(
          file
              + (present.isSymbolicLink() ? " is a link" : " is not a regular file")
              + ": give the path of a file, or end a prefix with / to get a folder");
    }
  }

  @Override
  public void accept(WatchEvent event) {
    if (event instanceof WatchEvent.State state) {
      value = state.items().isEmpty() ? null : state.items().get(0).value();
    } else if (event instanceof WatchEvent.Changes changes) {
      changes.changes().forEach(each -> value = each.current().map(KeyValue::value).orElse(null));
    }
  }

  @Override
  public boolean isEmpty() {
    return value == null;
  }

  @Override
  public boolean write(BeforeChange beforeChange) throws IOException {
    requireUsable(file);
    boolean exists = Files.exists(file, NOFOLLOW_LINKS);
    if (value == null) {
      if (!exists) {
        return false;
      }
      beforeChange.run();
      Files.delete(file);
    } else if (exists && hasContents(value)) {
      if (mode != null) {
        mode.applyToFile(file);
      }
      return false;
    } else {
      replace(value, exists, beforeChange);
    }
    Disk.force(work.location().parent());
    return true;
  }

  private boolean hasContents(Bytes contents) throws IOException {
    return Files.size(file) == contents.size()
        && contents.equals(Bytes.of(Files.readAllBytes(file)));
  }

  private void replace(Bytes contents, boolean exists, BeforeChange beforeChange)
      throws IOException {
    Path next = work.resolve("next");
    Files.deleteIfExists(next);
    try {
      if (exists) {
        // The copy has the ACL. Without it, the mode would give the ACL's mask to the whole group.
        Files.copy(file, next, COPY_ATTRIBUTES, NOFOLLOW_LINKS);
        FileMode.PRIVATE.applyToFile(next);
        Disk.copyAttribute("unix:uid", file, next);
        Disk.copyAttribute("unix:gid", file, next);
      } else {
        Files.createFile(next, Disk.PRIVATE_FILE);
      }
      Files.write(next, contents.toArray());
      Objects.requireNonNullElse(mode, exists ? FileMode.of(file) : FileMode.PRIVATE)
          .applyToFile(next);
      Disk.force(next);
      beforeChange.run();
      Disk.replace(next, file);
    } finally {
      Files.deleteIfExists(next);
    }
  }
}
