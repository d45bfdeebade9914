package io.lockstep.ops.cli;

import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.tls.CertificateAuthority;
import io.lockstep.raft.tls.CertificateName;
import io.lockstep.raft.tls.IssuedCertificate;
import io.lockstep.raft.tls.TlsFilesException;
import io.lockstep.raft.tls.TlsIdentity;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Creates the certificates of a cluster. */
@Command(
    name = "certs",
    mixinStandardHelpOptions = true,
    description = "Creates the CA of a cluster, and certificates for its members and clients.",
    subcommands = {CertsCommand.Ca.class, CertsCommand.Node.class, CertsCommand.User.class},
    footer = {
      "",
      "Example:",
      "  lockstep certs ca --cluster prod --dir ca",
      "  lockstep certs node n1 --host n1.example --ca ca --out n1",
      "  lockstep certs user alice --ca ca --out alice",
      "Then copy the folder n1 to the host of n1, and start the node with --tls n1."
    })
public final class CertsCommand implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() {
    throw new ParameterException(
        Objects.requireNonNull(spec).commandLine(),
        "name the certificate to create: certs ca, certs node or certs user");
  }

  /** Base class of the subcommands. Converts their exceptions into usage or startup errors. */
  abstract static class CreateCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Override
    public final Integer call() throws StartupException {
      CommandSpec called = Objects.requireNonNull(spec);
      PrintWriter out = called.commandLine().getOut();
      try {
        create(out);
      } catch (IllegalArgumentException wrong) {
        throw new ParameterException(called.commandLine(), wrong.getMessage(), wrong);
      } catch (TlsFilesException refused) {
        throw new StartupException(ExitCode.TLS_REFUSED, ErrorMessage.of(refused), refused);
      } catch (IOException failed) {
        throw new StartupException(ExitCode.TLS_REFUSED, ErrorMessage.of(failed), failed);
      }
      out.flush();
      return ExitCode.OK.status();
    }

    abstract void create(PrintWriter out) throws StartupException, TlsFilesException, IOException;
  }

  private static String lastDay(X509Certificate certificate) {
    return LocalDate.ofInstant(certificate.getNotAfter().toInstant(), ZoneOffset.UTC).toString();
  }

  /** {@code lockstep certs ca}. */
  @Command(
      name = "ca",
      mixinStandardHelpOptions = true,
      sortOptions = false,
      description = {
        "Creates the CA of a cluster. ca.key signs certificates; nodes and clients verify them",
        "with ca.crt. Keep ca.key secret, and do not copy it to the nodes."
      })
  static final class Ca extends CreateCommand {
    @Option(names = "--cluster", paramLabel = "NAME", description = "The name of the cluster.")
    private String cluster = "";

    @Option(
        names = "--dir",
        defaultValue = "ca",
        paramLabel = "DIR",
        description = "The folder of the CA (default: ca).")
    private Path directory = Path.of("ca");

    @Option(
        names = "--next",
        description = {
          "Starts a CA rotation: creates a new CA in --dir. Copy ca.crt, which then holds both",
          "CAs, to all nodes before you create certificates with the new CA."
        })
    private boolean next;

    @Option(
        names = "--retire",
        description = {
          "Ends a CA rotation: removes the old CAs from ca.crt. Then copy ca.crt to all nodes."
        })
    private boolean retire;

    @Override
    void create(PrintWriter out) throws StartupException, TlsFilesException, IOException {
      if (next && retire) {
        throw new IllegalArgumentException("use either --next or --retire, not both");
      }
      if (next || retire) {
        change(out);
        return;
      }
      if (cluster.isEmpty()) {
        throw new IllegalArgumentException("--cluster is missing: give the cluster a name");
      }
      try {
        CertificateAuthority.create(directory, cluster);
      } catch (FileAlreadyExistsException exists) {
        throw new StartupException(
            ExitCode.TLS_REFUSED,
            exists.getMessage()
                + " exists already. Name another folder with --dir, or create the successor of"
                + " this CA with --next",
            exists);
      }
      out.println("created the CA of cluster " + cluster + " in " + directory);
      out.println("next, for each node: lockstep certs node ID --host NAME --ca " + directory);
    }

    private void change(PrintWriter out) throws TlsFilesException, IOException {
      CertificateAuthority present = CertificateAuthority.open(directory);
      if (!cluster.isEmpty() && !cluster.equals(present.cluster())) {
        throw new IllegalArgumentException(
            directory + " holds the CA of cluster " + present.cluster() + ", not of " + cluster);
      }
      (next ? present.successor() : present.withoutPredecessors()).saveIn(directory);
      out.println(
          next
              ? "created the next CA of cluster " + present.cluster() + " in " + directory
              : "removed the earlier CAs from " + directory.resolve(TlsIdentity.AUTHORITIES_FILE));
      out.println(
          "copy "
              + directory.resolve(TlsIdentity.AUTHORITIES_FILE)
              + " to the --tls folder of every node"
              + (next ? ", and only then create certificates with the new CA" : ""));
    }
  }

  /** The common options of the commands that issue a certificate. */
  static final class IssueOptions {
    @Option(
        names = "--ca",
        defaultValue = "ca",
        paramLabel = "DIR",
        description = "The folder of the CA (default: ca).")
    private Path authorityDirectory = Path.of("ca");

    @Option(
        names = "--out",
        paramLabel = "DIR",
        description =
            "The folder for tls.crt, tls.key and ca.crt (default: the node id or user name).")
    private @Nullable Path outputDirectory;

    @Option(
        names = "--days",
        defaultValue = "730",
        paramLabel = "DAYS",
        description = "How long the certificate is valid (default: 730).")
    private int days = 730;

    @Option(names = "--renew", description = "Replaces the certificate and the key in --out.")
    private boolean renew;

    private CertificateAuthority authority() throws TlsFilesException {
      if (days < 1 || days > CertificateAuthority.CA_VALIDITY.toDays()) {
        throw new IllegalArgumentException(
            "--days is between 1 and " + CertificateAuthority.CA_VALIDITY.toDays());
      }
      CertificateAuthority authority = CertificateAuthority.open(authorityDirectory);
      X509Certificate own = authority.trusted().getFirst();
      if (Instant.now().isAfter(own.getNotAfter().toInstant())) {
        throw new TlsFilesException(
            "the CA in "
                + authorityDirectory
                + " expired on "
                + lastDay(own)
                + ". Create its successor: lockstep certs ca --next --dir "
                + authorityDirectory);
      }
      return authority.validFor(Duration.ofDays(days));
    }

    private Path directory(String name) {
      return outputDirectory == null ? Path.of(name) : outputDirectory;
    }

    /** The certificate to be renewed; null if there is none. */
    private @Nullable X509Certificate earlier(CertificateName name) throws TlsFilesException {
      Path directory = directory(name.name());
      Path file = directory.resolve(TlsIdentity.CERTIFICATE_FILE);
      if (!renew || !Files.exists(file)) {
        return null;
      }
      X509Certificate earlier = TlsIdentity.certificateIn(directory);
      CertificateName owner = CertificateName.of(earlier);
      if (!name.equals(owner)) {
        throw new TlsFilesException(
            file
                + " belongs to "
                + (owner == null ? TlsIdentity.quoted(earlier.getSubjectX500Principal()) : owner)
                + ", not to "
                + name
                + ". Name another folder with --out");
      }
      return earlier;
    }

    private void write(IssuedCertificate issued, String name, PrintWriter out)
        throws StartupException, IOException {
      Path directory = directory(name);
      if (Files.isRegularFile(directory)) {
        throw new StartupException(
            ExitCode.TLS_REFUSED, directory + " is a file. Name a folder with --out");
      }
      try {
        if (renew) {
          issued.replaceIn(directory);
        } else {
          issued.writeTo(directory);
        }
      } catch (FileAlreadyExistsException exists) {
        throw new StartupException(
            ExitCode.TLS_REFUSED,
            exists.getMessage() + " exists already. Replace it with --renew, or name another --out",
            exists);
      }
      X509Certificate certificate = issued.certificate();
      out.println(
          "created the certificate of "
              + CertificateName.of(certificate)
              + " in "
              + directory
              + ", valid until "
              + lastDay(certificate));
    }
  }

  /** {@code lockstep certs node}. */
  @Command(
      name = "node",
      mixinStandardHelpOptions = true,
      sortOptions = false,
      description = "Creates the certificate of a member.")
  static final class Node extends CreateCommand {
    /**
     * The names of the local host. They are spelled as a certificate spells them, so that a renewal
     * does not add duplicates.
     */
    private static final List<String> LOCAL = List.of("localhost", "127.0.0.1", "0:0:0:0:0:0:0:1");

    @Parameters(paramLabel = "ID", description = "The member's --id.")
    private String id = "";

    @Option(
        names = "--host",
        split = ",",
        paramLabel = "NAME",
        description = {
          "A DNS name or IP address that clients use for the node; repeatable. localhost is",
          "always included. With --renew, the old certificate's names are kept."
        })
    private List<String> hosts = List.of();

    @Mixin private final IssueOptions issuing = new IssueOptions();

    @Override
    void create(PrintWriter out) throws StartupException, TlsFilesException, IOException {
      CertificateAuthority ca = issuing.authority();
      X509Certificate earlier =
          issuing.earlier(new CertificateName(ca.cluster(), CertificateName.Kind.NODE, id));
      SequencedSet<String> names = new LinkedHashSet<>();
      if (earlier != null) {
        names.addAll(CertificateName.hosts(earlier));
      }
      hosts.forEach(host -> names.add(host.strip()));
      names.addAll(LOCAL);
      issuing.write(ca.node(id, names.toArray(String[]::new)), id, out);
      List<String> others = new ArrayList<>(names);
      others.removeAll(LOCAL);
      out.println(
          others.isEmpty()
              ? "clients can reach the node as localhost only: name its other hosts with --host"
              : "clients can reach the node as " + String.join(", ", others));
    }
  }

  /** {@code lockstep certs user}. */
  @Command(
      name = "user",
      mixinStandardHelpOptions = true,
      sortOptions = false,
      description = "Creates the certificate of a client.")
  static final class User extends CreateCommand {
    @Parameters(paramLabel = "NAME", description = "The user's name.")
    private String name = "";

    @Mixin private final IssueOptions issuing = new IssueOptions();

    @Override
    void create(PrintWriter out) throws StartupException, TlsFilesException, IOException {
      CertificateAuthority ca = issuing.authority();
      // Checks that --out does not contain the certificate of somebody else.
      issuing.earlier(new CertificateName(ca.cluster(), CertificateName.Kind.USER, name));
      issuing.write(ca.user(name), name, out);
    }
  }
}
