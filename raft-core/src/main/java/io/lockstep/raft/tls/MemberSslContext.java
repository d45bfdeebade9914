package io.lockstep.raft.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Creates the TLS context that a member uses to connect to the client port of another member. The
 * context accepts the certificate of any member of the cluster, without checking the host name. If
 * the certificate of the port names no member ({@code --tls-clients}), the context checks the CA
 * and the host name as usual.
 */
public final class MemberSslContext {
  private MemberSslContext() {}

  /**
   * Creates the TLS settings of a member.
   *
   * @param member the certificate of the member
   * @param clients the certificate of the member's client port; null if the port uses {@code
   *     member} too
   */
  public static SSLContext of(TlsIdentity member, @Nullable TlsIdentity clients) {
    try {
      List<X509Certificate> others = new ArrayList<>();
      others.addAll(Arrays.asList(trusting(null).getAcceptedIssuers()));
      if (clients != null) {
        // The ports of the other members usually have certificates from the same CA as this one.
        others.add(clients.chain().getLast());
        others.addAll(clients.authorities());
      }
      TrustManager accepted =
          new Accepted(
              member.name().cluster(),
              trusting(storeOf(member.authorities())),
              trusting(storeOf(others)));
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(member.keyManagers().getKeyManagers(), new TrustManager[] {accepted}, null);
      return context;
    } catch (GeneralSecurityException | IOException impossible) {
      throw new IllegalStateException("a certificate that was checked cannot be used", impossible);
    }
  }

  /**
   * Checks a certificate as other members do.
   *
   * @throws CertificateException if other members would reject the certificate; the message says
   *     why
   */
  static void check(TlsIdentity own) throws CertificateException {
    X509Certificate[] chain = own.chain().toArray(X509Certificate[]::new);
    try {
      X509ExtendedTrustManager others = trusting(storeOf(own.authorities()));
      others.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
      if (own.name().kind() == CertificateName.Kind.NODE) {
        others.checkServerTrusted(chain, "UNKNOWN");
      }
    } catch (CertificateException rejected) {
      throw rejected;
    } catch (GeneralSecurityException | IOException impossible) {
      throw new IllegalStateException("this Java runtime cannot check certificates", impossible);
    }
  }

  private static KeyStore storeOf(List<X509Certificate> authorities)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (int i = 0; i < authorities.size(); i++) {
      store.setCertificateEntry("ca-" + i, authorities.get(i));
    }
    return store;
  }

  /**
   * Returns a trust manager for the CAs in {@code authorities}, or for Java's default CAs if {@code
   * authorities} is null.
   */
  private static X509ExtendedTrustManager trusting(@Nullable KeyStore authorities)
      throws GeneralSecurityException {
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(authorities);
    for (TrustManager manager : factory.getTrustManagers()) {
      if (manager instanceof X509ExtendedTrustManager found) {
        return found;
      }
    }
    throw new KeyStoreException("this Java runtime has no X.509 trust manager");
  }

  /**
   * A trust manager that delegates to {@code members} if a certificate names a member, and to
   * {@code others} if it has no {@link CertificateName}.
   */
  private static final class Accepted extends X509ExtendedTrustManager {
    private final String cluster;
    private final X509ExtendedTrustManager members;
    private final X509ExtendedTrustManager others;

    Accepted(String cluster, X509ExtendedTrustManager members, X509ExtendedTrustManager others) {
      this.cluster = cluster;
      this.members = members;
      this.others = others;
    }

    /**
     * Returns false if the certificate names no member or user. Otherwise checks it, and throws
     * unless it belongs to a member of this cluster.
     */
    private boolean isMember(X509Certificate[] chain, String type) throws CertificateException {
      CertificateName name = CertificateName.of(chain[0]);
      if (name == null) {
        return false;
      }
      if (name.kind() != CertificateName.Kind.NODE || !name.cluster().equals(cluster)) {
        throw new CertificateException(
            "the certificate belongs to " + name + ", not to a member of cluster " + cluster);
      }
      members.checkServerTrusted(chain, type);
      return true;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      if (!isMember(chain, type)) {
        others.checkServerTrusted(chain, type, engine);
      }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      if (!isMember(chain, type)) {
        others.checkServerTrusted(chain, type, socket);
      }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      if (!isMember(chain, type)) {
        throw new CertificateException("the certificate belongs to no member of " + cluster);
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      members.checkClientTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return members.getAcceptedIssuers();
    }
  }
}
