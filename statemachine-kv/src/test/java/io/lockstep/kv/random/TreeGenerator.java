package io.lockstep.kv.random;

import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.AddPart;
import io.lockstep.kv.command.Command.EditNodes;
import io.lockstep.kv.command.Command.ImportNodes;
import io.lockstep.kv.command.Command.RemoveSession;
import io.lockstep.kv.command.Command.RevertNodes;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.ImportBatch;
import io.lockstep.kv.command.ImportedNode;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RestoreBatch;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.SessionOrigin;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeResult.Connected;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.kv.command.ZnodeRestore;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Generates the commands of ZooKeeper's clients, on few paths. They need level 5 or 6. */
public final class TreeGenerator {
  private static final List<String> NAMES = List.of("/a", "/b", "/a-b");
  private static final List<String> ODD_PATHS =
      List.of(
          "",
          "/",
          "a",
          "/a/",
          "//a",
          "/a//b",
          "/a/.",
          "/../a",
          "/a\0",
          "/\u0001",
          "/\u00e9",
          "/zookeeper",
          "/zookeeper/config",
          "/zookeeper/quota",
          "/zookeeper/quota/a");
  private static final List<Identity> CLIENTS =
      List.of(
          new Identity("digest", "ann:hash"),
          new Identity("x509", "CN=bob"),
          new Identity("ip", "10.0.0.1"));
  private static final List<Identity> OTHERS =
      List.of(
          Identity.ANYONE,
          new Identity("auth", ""),
          new Identity("ip", "10.0.0.0/8"),
          new Identity("ip", "10.0.0.2"),
          new Identity("digest", "ann"),
          new Identity("world", "me"),
          new Identity("sasl", "ann"));

  private final SplittableRandom random;
  private final List<Connected> connections = new ArrayList<>(List.of(new Connected(1, 1, 1)));
  private final List<String> created = new ArrayList<>(NAMES);

  private long revision = 1;
  private int level = Level.NEWEST;

  public TreeGenerator(SplittableRandom random) {
    this.random = random;
  }

  void upToLevel(int highest) {
    level = highest;
  }

  public Command next() {
    Connected client = connection();
    int kind = random.nextInt(100);
    if (kind < 6) {
      return new Command.OpenSession(timeout(), hash(0), origin());
    }
    if (kind < 10) {
      Bytes hash = hash(random.nextInt(3) / 2);
      return new Command.ResumeSession(client.session(), timeout(), hash, origin());
    }
    if (kind < 12) {
      return new Command.CloseSession(client.session(), client.connection());
    }
    if (kind < 22) {
      return new Command.Renew(
          List.of(new Renewal.OfSession(client.session(), client.connection())));
    }
    List<Identity> identities = CLIENTS.stream().filter(_ -> random.nextInt(3) > 0).toList();
    if (kind < 24) {
      return new RemoveSession(client.session());
    }
    if (kind < 34) {
      return new RevertNodes(
          new RestoreBatch(
              random.nextInt(4) == 0 ? any(NAMES) : "/",
              random.nextBoolean() ? 0 : recentRevision(),
              recentRevision(),
              "10.0.0.9",
              identities,
              Stream.generate(this::restore).limit(random.nextInt(4)).toList()));
    }
    if (random.nextInt(10) == 0) {
      return new ImportNodes(
          new ImportBatch(
              "10.0.0.1",
              identities,
              Stream.generate(this::imported).limit(random.nextInt(4)).toList()));
    }
    if (kind < 42 && level >= Level.SIXTH) {
      return new EditNodes("/", "10.0.0.8", identities, recentRevision(), write());
    }
    if (kind == 42 && level >= Level.SIXTH) {
      return new AddPart(kind, 100, 7, Bytes.utf8("part"));
    }
    List<TreeWrite> writes = Stream.generate(this::write).limit(random.nextInt(1, 5)).toList();
    return new Command.WriteTree(client.session(), client.connection(), identities, writes);
  }

  /** Remembers the sessions and the created nodes in a result. */
  public void learn(Result result) {
    if (result instanceof Connected connected) {
      connections.add(connected);
    } else if (result instanceof TreeResult.Written written) {
      for (WriteOutcome outcome : written.outcomes()) {
        if (outcome instanceof WriteOutcome.Applied applied) {
          applied.steps().stream()
              .map(WriteOutcome.StepResult::path)
              .filter(path -> !path.isEmpty())
              .forEach(created::add);
        }
      }
    }
  }

  /** Remembers the present revision. */
  public void learn(long latestRevision) {
    revision = latestRevision;
  }

  private long recentRevision() {
    return Math.max(1, revision - random.nextInt(5));
  }

  private ZnodeRestore restore() {
    int kind = random.nextInt(6);
    AclEntry entry = new AclEntry(AclEntry.ALL, kind == 3 ? any(CLIENTS) : Identity.ANYONE);
    return new ZnodeRestore(
        random.nextBoolean() ? recent(created, 8) : any(NAMES),
        kind == 0 ? null : new ZnodeRestore.Content(data(), kind == 1, kind == 2 ? 3_000 : 0),
        random.nextInt(4) == 0 ? List.of() : List.of(entry),
        new ZnodeRestore.Counters(
            random.nextInt(-1, 3), random.nextInt(-1, 3), random.nextInt(-1, 3)),
        random.nextInt(-1, 5));
  }

  private Connected connection() {
    return recent(connections, 3);
  }

  private <T> T recent(List<T> all, int count) {
    return all.get(all.size() - 1 - random.nextInt(Math.min(count, all.size())));
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private int timeout() {
    return random.nextInt(500, 20_000);
  }

  private static Bytes hash(int password) {
    return Bytes.utf8(Integer.toString(password).repeat(TreeLimits.PASSWORD_HASH_BYTES));
  }

  private SessionOrigin origin() {
    return new SessionOrigin("10.0.0.1:" + random.nextInt(10_000), "n1");
  }

  /** Most nodes repeat, so that imports also find their own copies. */
  private ImportedNode imported() {
    String path = random.nextInt(3) == 0 ? any(NAMES) : recent(created, 8) + any(NAMES);
    created.add(path);
    Identity owner = path.endsWith("/b") ? CLIENTS.getFirst() : Identity.ANYONE;
    return new ImportedNode(
        random.nextInt(20) == 0 ? path + "/" : path,
        Bytes.utf8(random.nextInt(5) == 0 ? "other" : "copy"),
        List.of(new AclEntry(AclEntry.ALL, owner)),
        /* czxid= */ 0,
        random.nextInt(20) == 0 ? Long.MAX_VALUE : 1,
        /* pzxid= */ 0,
        /* ctime= */ 2,
        /* mtime= */ 3,
        /* version= */ 4,
        /* aversion= */ 5,
        random.nextInt(3),
        /* childrenCreated= */ 6,
        /* isAncestor= */ false);
  }

  private TreeWrite write() {
    int steps = random.nextInt(4) == 0 ? random.nextInt(4) : 1;
    return new TreeWrite(Stream.generate(this::step).limit(steps).toList());
  }

  private TreeStep step() {
    int version = random.nextInt(4) == 0 ? random.nextInt(2) : TreeStep.ANY_VERSION;
    return switch (random.nextInt(10)) {
      case 0, 1, 2, 3 -> create();
      case 4, 5, 6 -> new TreeStep.Delete(path(), version);
      case 7 -> new TreeStep.SetData(path(), data(), version);
      case 8 -> new TreeStep.Check(path(), version);
      default ->
          // Nobody could create a node below a root that has lost its rights.
          new TreeStep.SetAcl(recent(created, 8), acl(), version);
    };
  }

  private TreeStep create() {
    int flags = random.nextInt(40) == 0 ? 7 : random.nextInt(7);
    boolean hasTtl = flags >= TreeStep.Create.WITH_TTL != (random.nextInt(40) == 0);
    String path = random.nextBoolean() ? path() : recent(created, 8) + any(NAMES);
    return new TreeStep.Create(path, data(), acl(), flags, hasTtl ? random.nextInt(4_000) : -1);
  }

  private String path() {
    int kind = random.nextInt(10);
    return kind == 0 ? any(ODD_PATHS) : kind < 4 ? any(NAMES) : recent(created, 8);
  }

  private @Nullable Bytes data() {
    int bytesMax = random.nextInt(10) == 0 ? 50_000 : 20; // Large data reaches the quota.
    return random.nextInt(5) == 0 ? null : Bytes.utf8("x".repeat(random.nextInt(bytesMax)));
  }

  private List<AclEntry> acl() {
    if (random.nextInt(4) > 0) {
      return List.of(new AclEntry(AclEntry.ALL, Identity.ANYONE));
    }
    return Stream.generate(() ->
            new AclEntry(
                random.nextBoolean() ? AclEntry.ALL : random.nextInt(32),
                any(random.nextBoolean() ? CLIENTS : OTHERS)))
        .limit(random.nextInt(4))
        .toList();
  }
}
