package io.lockstep.ops.node;

import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.config.TlsFolders;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.tls.CertificateName;
import io.lockstep.raft.tls.MemberSslContext;
import io.lockstep.raft.tls.TlsFilesException;
import io.lockstep.raft.tls.TlsIdentity;
import io.lockstep.raft.tls.TlsSource;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The certificates of {@code --tls} and {@code --tls-clients}. */
final class NodeCertificates {
  /** How often to {@link #check}. */
  static final long PERIOD_MILLIS = 10_000;

  private static final Logger LOG = LoggerFactory.getLogger(NodeCertificates.class);

  private final Clock clock;
  private final CertificateReloader node;
  private final @Nullable CertificateReloader clients;

  private NodeCertificates(
      Clock clock, CertificateReloader node, @Nullable CertificateReloader clients) {
    this.clock = clock;
    this.node = node;
    this.clients = clients;
  }

  /** Loads the certificates at the start of a node. */
  static NodeCertificates open(
      TlsFolders folders, NodeId self, ClusterNameFile cluster, Clock clock)
      throws StartupException {
    try {
      CertificateReloader node =
          CertificateReloader.open(
              folders.node(), (directory, at) -> ofMember(directory, at, self, cluster), clock);
      Path forClients = folders.clients();
      return new NodeCertificates(
          clock, node, forClients == null ? null : openForClients(forClients, clock));
    } catch (TlsFilesException refused) {
      throw new StartupException(ExitCode.TLS_REFUSED, ErrorMessage.of(refused), refused);
    }
  }

  private static CertificateReloader openForClients(Path directory, Clock clock)
      throws TlsFilesException {
    CertificateReloader clients =
        CertificateReloader.open(directory, TlsIdentity::loadForClients, clock);
    TlsSource source = clients.source();
    warnOfClientAuthorities(directory, source.current());
    source.onChange(next ->
        next.authorities().equals(source.current().authorities())
            ? () -> {}
            : () -> warnOfClientAuthorities(directory, next));
    return clients;
  }

  /** Tools put the CA of the port's own certificate into ca.crt, which may be a public CA. */
  private static void warnOfClientAuthorities(Path directory, TlsIdentity clients) {
    List<X509Certificate> authorities = clients.authorities();
    if (authorities.isEmpty()) {
      return;
    }
    LOG.warn(
        "the client port admits every certificate of the CAs in {} ({}{}), as the user in its"
            + " common name. If these CAs also issue certificates to others, remove the file",
        directory.resolve(TlsIdentity.AUTHORITIES_FILE),
        TlsIdentity.quoted(authorities.getFirst().getSubjectX500Principal()),
        authorities.size() == 1 ? "" : " and " + (authorities.size() - 1) + " more");
  }

  private static TlsIdentity ofMember(
      Path directory, Clock clock, NodeId self, ClusterNameFile cluster) throws TlsFilesException {
    TlsIdentity identity = TlsIdentity.load(directory, clock);
    CertificateName name = identity.name();
    Path file = directory.resolve(TlsIdentity.CERTIFICATE_FILE);
    if (name.kind() != CertificateName.Kind.NODE || !name.name().equals(self.text())) {
      throw new TlsFilesException(
          file
              + " belongs to "
              + name
              + ", but this node is "
              + self
              + ". Run 'lockstep certs node "
              + self
              + "' on the machine with the CA, and copy the new files to "
              + directory);
    }
    cluster.check(name, file);
    return identity;
  }

  /**
   * The certificate for connections to members. Clients get it too, unless {@code --tls-clients} is
   * set.
   */
  TlsSource node() {
    return node.source();
  }

  /** The certificate of {@code --tls-clients}; null without that option. */
  @Nullable TlsSource clients() {
    return clients == null ? null : clients.source();
  }

  /** The TLS settings for requests to the client ports of other members. */
  SSLContext toMembers() {
    TlsSource forClients = clients();
    return MemberSslContext.of(node().current(), forClients == null ? null : forClients.current());
  }

  /** Loads renewed certificates, and warns before one expires. Blocks. */
  void check() {
    node.check();
    if (clients != null) {
      clients.check();
    }
  }

  /** The time until the first of the certificates expires; negative afterwards. */
  Duration remaining() {
    Duration ofNode = Duration.between(clock.instant(), node().current().expires());
    TlsSource forClients = clients();
    if (forClients == null) {
      return ofNode;
    }
    Duration ofClients = Duration.between(clock.instant(), forClients.current().expires());
    return ofNode.compareTo(ofClients) < 0 ? ofNode : ofClients;
  }
}
