package io.lockstep.cli.agent;

import io.lockstep.cli.common.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** The permissions of synced files, and of the folders that lead to them. */
record FileMode(int bits) {
  static final FileMode PRIVATE = new FileMode(0600);

  private static final String ATTRIBUTE = "unix:mode";
  private static final int SETGID = 02000;
  private static final int OWNER_ALL = 0700;
  private static final int OTHERS_ALL = 0007;
  private static final int OTHERS_READ = 0044;

  static FileMode parse(String text) {
    if (!text.matches("0?[4-7][0-7]{2}")) {
      throw CommandException.usage(
          "--mode is '" + text + "': give three octal digits that let the owner read, such as 640");
    }
    return new FileMode(Integer.parseInt(text, 8));
  }

  static FileMode of(Path file) throws IOException {
    return new FileMode(allBits(file) & 0777);
  }

  void applyToFile(Path file) throws IOException {
    if (!equals(of(file))) {
      Files.setAttribute(file, ATTRIBUTE, bits);
    }
  }

  boolean favoursGroup() {
    return ((bits >> 3) & ~bits & OTHERS_ALL) != 0;
  }

  /** Only the owner may write. The setgid bit stays, unless the owner is outside the group. */
  void applyToFolder(Path folder) throws IOException {
    int read = bits & OTHERS_READ;
    int enter = read >> 2;
    int wanted = OWNER_ALL | read | enter;
    if (wanted != of(folder).bits) {
      Files.setAttribute(folder, ATTRIBUTE, wanted | (allBits(folder) & SETGID));
    }
  }

  private static int allBits(Path path) throws IOException {
    return (Integer) Files.getAttribute(path, ATTRIBUTE, LinkOption.NOFOLLOW_LINKS);
  }
}
