package io.lockstep.frontend.port;

import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * The file of a Unix socket that only its owner can open. The file exists only once the server
 * listens, so its permissions cannot be set in advance. The server therefore binds the socket in a
 * private folder, and {@link #publish} sets the permissions and moves it. The methods block.
 */
final class AdminSocket {
  private static final Set<PosixFilePermission> OWNER_FOLDER =
      PosixFilePermissions.fromString("rwx------");
  private static final Set<PosixFilePermission> OWNER_FILE =
      PosixFilePermissions.fromString("rw-------");

  private final Path path;
  private final Path folder;
  private final Path unpublished;

  AdminSocket(Path path) {
    this.path = path;
    this.folder = path.resolveSibling(path.getFileName() + ".new");
    this.unpublished = folder.resolve("s");
  }

  /** The address to listen on, after {@link #prepare}. */
  SocketAddress address() {
    return SocketAddress.domainSocketAddress(unpublished.toString());
  }

  /** Creates the private folder for the new socket. */
  Path prepare() throws IOException {
    removeFolder();
    return Files.createDirectory(folder, PosixFilePermissions.asFileAttribute(OWNER_FOLDER));
  }

  /** Moves the listening socket to its final path, replacing a file left by an earlier process. */
  Path publish() throws IOException {
    Files.setPosixFilePermissions(unpublished, OWNER_FILE);
    Files.move(unpublished, path, StandardCopyOption.ATOMIC_MOVE);
    removeFolder();
    return path;
  }

  /** Deletes the socket file. Call this after the server has stopped listening. */
  boolean remove() throws IOException {
    removeFolder();
    return Files.deleteIfExists(path);
  }

  private void removeFolder() throws IOException {
    Files.deleteIfExists(unpublished);
    Files.deleteIfExists(folder);
  }
}
