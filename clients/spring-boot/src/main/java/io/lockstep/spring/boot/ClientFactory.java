package io.lockstep.spring.boot;

import static io.lockstep.spring.boot.InvalidPropertyException.naming;

import io.lockstep.client.Lockstep;
import io.lockstep.client.internal.Client;
import io.lockstep.client.internal.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Creates a client from the properties alone: Spring has already read the environment. */
final class ClientFactory {
  private ClientFactory() {}

  static Lockstep create(LockstepProperties properties) {
    Settings.Builder settings = Settings.builder();
    naming("lockstep.endpoints", () -> settings.endpoints(properties.endpoints()).build(Map.of()));
    naming("lockstep.timeout", () -> settings.timeout(properties.timeout()));
    String token = properties.authToken();
    if (token != null && !token.isBlank()) {
      naming("lockstep.auth-token", () -> settings.token(token).build(Map.of()));
    }
    String owner = properties.owner();
    if (owner != null && !owner.isBlank()) {
      naming("lockstep.owner", () -> settings.owner(owner));
    }
    String certs = properties.certs();
    if (certs != null && !certs.isBlank()) {
      naming("lockstep.certs", () -> settings.certificates(folder(certs.strip())));
    }
    // Only the files in the folder are still unchecked.
    return naming("lockstep.certs", () -> new Client(settings.build(Map.of())));
  }

  private static Path folder(String name) {
    Path folder = Path.of(name).toAbsolutePath();
    if (!Files.isDirectory(folder)) {
      throw new IllegalArgumentException(
          folder + " is not a folder. Give the folder that `lockstep certs user` wrote.");
    }
    return folder;
  }
}
