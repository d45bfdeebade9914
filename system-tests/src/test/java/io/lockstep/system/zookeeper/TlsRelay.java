package io.lockstep.system.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.TrustManagerFactory;

/**
 * Serves a local port with TLS, and demands a client certificate. One certificate for 127.0.0.1 has
 * both roles. The folder gets it as {@code key.p12}, {@code trust.jks}, {@code tls.crt} and {@code
 * tls.key}, with the file {@code password}.
 */
final class TlsRelay implements AutoCloseable {
  private static final String PASSWORD = "changeit";

  private final SSLServerSocket server;

  TlsRelay(Path folder, int targetPort) throws Exception {
    KeyStore store = createFiles(folder);
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, PASSWORD.toCharArray());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    InetAddress loopback = InetAddress.getLoopbackAddress();
    server = (SSLServerSocket) context.getServerSocketFactory().createServerSocket(0, 0, loopback);
    server.setNeedClientAuth(true);
    Thread.ofPlatform().daemon().start(() -> accept(loopback, targetPort));
  }

  private static KeyStore createFiles(Path folder) throws Exception {
    ProcessBuilder keytool = new ProcessBuilder(System.getProperty("java.home") + "/bin/keytool");
    String options = "-genkeypair -alias a -keyalg EC -dname CN=a -ext san=ip:127.0.0.1";
    keytool.command().addAll(List.of(options.split(" ")));
    keytool.command().addAll(List.of("-keystore", "key.p12", "-storepass", PASSWORD));
    assertEquals(0, keytool.directory(folder.toFile()).start().waitFor());
    char[] password = PASSWORD.toCharArray();
    KeyStore store = KeyStore.getInstance(folder.resolve("key.p12").toFile(), password);
    KeyStore trusted = KeyStore.getInstance("JKS");
    trusted.load(null, null);
    trusted.setCertificateEntry("a", store.getCertificate("a"));
    try (OutputStream out = Files.newOutputStream(folder.resolve("trust.jks"))) {
      trusted.store(out, password);
    }
    writePem(folder.resolve("tls.crt"), "CERTIFICATE", store.getCertificate("a").getEncoded());
    writePem(folder.resolve("tls.key"), "PRIVATE KEY", store.getKey("a", password).getEncoded());
    Files.writeString(folder.resolve("password"), PASSWORD + "\r\n");
    return store;
  }

  private static void writePem(Path file, String label, byte[] der) throws IOException {
    String text = Base64.getMimeEncoder().encodeToString(der);
    Files.writeString(
        file, "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n");
  }

  private void accept(InetAddress host, int port) {
    try {
      while (true) {
        Socket client = server.accept();
        Socket target = new Socket(host, port);
        Thread.ofPlatform().daemon().start(() -> copy(client, target));
        Thread.ofPlatform().daemon().start(() -> copy(target, client));
      }
    } catch (IOException ignored) {
      // The relay is closed.
    }
  }

  private static void copy(Socket from, Socket to) {
    try (from;
        to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException ignored) {
      // One side has closed its socket.
    }
  }

  int port() {
    return server.getLocalPort();
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
