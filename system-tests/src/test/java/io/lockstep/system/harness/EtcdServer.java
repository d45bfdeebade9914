package io.lockstep.system.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lockstep.raft.peer.Ports;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A real etcd with one member. It is ready when a {@code GatewayClient} gets a response. */
public final class EtcdServer implements AutoCloseable {
  private static final Path PROGRAM = Path.of("/usr/bin/etcd");
  private static final Path OPENSSL = Path.of("/usr/bin/openssl");

  private final String url = "http://127.0.0.1:" + Ports.free();
  private final String tlsUrl = "https://127.0.0.1:" + Ports.free();
  private final String peerUrl = "http://127.0.0.1:" + Ports.free();
  private final ProcessBuilder builder;
  private Process process;

  public EtcdServer(Path folder) throws IOException {
    this(PROGRAM, folder);
  }

  /** Starts another version than that of the operating system. */
  public EtcdServer(Path program, Path folder) throws IOException {
    this(program, folder, false);
  }

  private EtcdServer(Path program, Path folder, boolean tls) throws IOException {
    assumeTrue(Files.isExecutable(program), "needs " + program);
    List<String> command = new ArrayList<>(List.of(program.toString(), "--data-dir=etcd"));
    command.add("--listen-client-urls=" + url + (tls ? "," + tlsUrl : ""));
    command.add("--advertise-client-urls=" + url);
    command.add("--listen-peer-urls=" + peerUrl);
    command.add("--initial-advertise-peer-urls=" + peerUrl);
    command.add("--initial-cluster=default=" + peerUrl);
    if (tls) {
      command.addAll(List.of("--cert-file=rsa.crt", "--key-file=rsa.key"));
      command.addAll(List.of("--client-cert-auth", "--trusted-ca-file=ca.crt"));
    }
    builder = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    builder.environment().keySet().removeIf(key -> key.matches("ETCD.*|(?i:.*_proxy)"));
    builder.redirectOutput(Redirect.appendTo(folder.resolve("etcd.log").toFile()));
    process = builder.start();
  }

  /**
   * Starts an etcd that requires a client certificate at {@link #tlsUrl}. The folder gets {@code
   * ca.crt}, and the certificates {@code rsa} and {@code ec} with keys in PKCS #1 and SEC 1.
   */
  public static EtcdServer withTls(Path folder) throws Exception {
    assumeTrue(Files.isExecutable(OPENSSL), "needs openssl");
    openssl(folder, "ecparam -genkey -name prime256v1 -out ca.key");
    openssl(folder, "req -x509 -key ca.key -subj /O=authority -out ca.crt");
    openssl(folder, "genrsa -traditional -out rsa.key 2048");
    openssl(folder, "ecparam -genkey -name prime256v1 -out ec.key");
    for (String name : List.of("rsa", "ec")) {
      openssl(
          folder,
          "req -x509 -CA ca.crt -CAkey ca.key -subj /O=test -addext subjectAltName=IP:127.0.0.1"
              + " -key %s.key -out %s.crt".formatted(name, name));
    }
    return new EtcdServer(PROGRAM, folder, true);
  }

  private static void openssl(Path folder, String arguments) throws Exception {
    Path log = folder.resolve("openssl.log");
    ProcessBuilder openssl = new ProcessBuilder((OPENSSL + " " + arguments).split(" "));
    openssl.directory(folder.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
    int status = openssl.start().waitFor();
    assertEquals(0, status, Files.readString(log));
  }

  public String url() {
    return url;
  }

  public String tlsUrl() {
    return tlsUrl;
  }

  public String peerUrl() {
    return peerUrl;
  }

  public void restart() throws IOException {
    close();
    process = builder.start();
  }

  /** Sends SIGTERM, and waits for the end. */
  public void stop() throws InterruptedException {
    process.destroy();
    assertTrue(ProgressWait.untilExit(process, Program.BOUND), "etcd did not stop");
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
