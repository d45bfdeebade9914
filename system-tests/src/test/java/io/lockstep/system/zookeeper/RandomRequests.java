package io.lockstep.system.zookeeper;

import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.jspecify.annotations.Nullable;

/**
 * Random requests for a few paths below one node, so that they often meet each other's nodes.
 *
 * <p>No node becomes due, since the two servers delete such nodes at different times: a TTL is
 * long, and a container never loses a child.
 */
final class RandomRequests {
  private static final String CONTAINER = "/box";
  private static final String IN_CONTAINER = CONTAINER + "/kept";
  private static final long TTL_MILLIS = Duration.ofDays(1).toMillis();
  private static final List<String> USERS = List.of("ann:secret", "bob:secret", "ann:other", "eve");
  private static final List<String> NAMES = List.of("/a", "/a", "/a", "/b", "/b", "/\u00e4 c");
  private static final List<String> BAD_ENDS =
      List.of("/", "//a", "/.", "/..", "/a/../b", "/a\0", "/\u0001", "/\ufff0", "/a/");
  private static final List<String> BUILT_IN =
      List.of("/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota");
  private static final List<Id> INVALID_IDS =
      List.of(
          new Id("world", "someone"),
          new Id("digest", "no colon"),
          new Id("ip", "127.0.0.1/33"),
          new Id("ip", "localhost"),
          new Id("unknown", "x"));

  private final Random random;
  private final String top;
  private final List<Id> ids = new ArrayList<>();
  private final List<String> created = new ArrayList<>();

  RandomRequests(Random random, String top) throws NoSuchAlgorithmException {
    this.random = random;
    this.top = top;
    ids.addAll(List.of(Ids.ANYONE_ID_UNSAFE, Ids.AUTH_IDS));
    for (String range : List.of("127.0.0.1", "127.0.0.0/8", "10.0.0.0/8")) {
      ids.add(new Id("ip", range));
    }
    for (String user : USERS) {
      ids.add(new Id("digest", DigestAuthenticationProvider.generateDigest(user)));
    }
  }

  /** Lets later requests use a path that the server has chosen. */
  void created(String path) {
    if (path.startsWith(top + "/") && !path.contains(CONTAINER)) {
      created.add(path);
    }
  }

  /**
   * Requests to send at once. None follows a {@code setACL}, because ZooKeeper may check it against
   * the old ACL.
   */
  List<Request> pipeline() {
    int count = chance(25) ? 2 + random.nextInt(8) : 1;
    List<Request> requests = new ArrayList<>();
    do {
      requests.add(next());
    } while (requests.size() < count && requests.getLast().type() != OpCode.setACL);
    return requests;
  }

  /** A request that leaves the connection open, and that no server answers out of order. */
  private Request next() {
    return switch (random.nextInt(20)) {
      case 0, 1, 2, 3, 4, 5, 6 -> chance(3) ? createWithInvalidMode() : write();
      case 7 -> Request.of(OpCode.setACL, new SetACLRequest(path(), acl(), version()));
      case 8, 9 -> Request.ofSteps(OpCode.multi, some(4, this::stepOfMulti));
      case 10 -> Request.ofSteps(OpCode.multiRead, some(4, this::stepOfMultiRead));
      case 11, 12 -> stepOfMultiRead();
      case 13, 14 -> Request.exists(pathToRead(), random.nextBoolean());
      case 15, 16 -> changeOfWatches();
      default -> otherRead();
    };
  }

  Request auth() {
    return chance(10) ? Request.auth("ip", "") : Request.auth("digest", oneOf(USERS));
  }

  /** A request after which the server closes the connection. */
  Request fatal() {
    return oneOf(List.of(Request.auth("unknown", "x"), Request.of(999), check()));
  }

  /** Makes a {@code setWatches} for the last zxid of a client, which differs between servers. */
  LongFunction<Request> setWatches() {
    List<String> data = some(5, this::validPath);
    List<String> exist = some(5, this::validPath);
    List<String> children = some(5, this::validPath);
    if (random.nextBoolean()) {
      return zxid -> Request.of(OpCode.setWatches, new SetWatches(zxid, data, exist, children));
    }
    List<String> persistent = some(2, this::validPath);
    List<String> recursive = some(2, this::validPath);
    return zxid ->
        Request.of(
            OpCode.setWatches2,
            new SetWatches2(zxid, data, exist, children, persistent, recursive));
  }

  /** Up to {@code max} values. */
  <T> List<T> some(int max, Supplier<T> value) {
    return Stream.generate(value).limit(random.nextInt(max + 1)).toList();
  }

  private Request write() {
    return switch (random.nextInt(7)) {
      case 0, 1, 2 -> create();
      case 3, 4 -> Request.setData(path(), data(), version());
      default -> {
        String path = chance(3) ? oneOf(BUILT_IN) : path();
        yield Request.of(OpCode.delete, new DeleteRequest(path, version()));
      }
    };
  }

  private Request create() {
    List<ACL> acl = chance(75) ? Ids.OPEN_ACL_UNSAFE : acl();
    int type = random.nextBoolean() ? OpCode.create : OpCode.create2;
    if (chance(12)) {
      int flags = oneOf(List.of(5, 6));
      long ttl = chance(10) ? oneOf(List.of(0L, -1L, Long.MAX_VALUE)) : TTL_MILLIS;
      return Request.of(OpCode.createTTL, new CreateTTLRequest(path(), data(), acl, flags, ttl));
    } else if (chance(10)) {
      int flags = CreateMode.CONTAINER.toFlag();
      return Request.of(
          OpCode.createContainer, new CreateRequest(parent() + CONTAINER, data(), acl, flags));
    } else if (chance(4)) {
      return Request.of(type, new CreateRequest(parent() + IN_CONTAINER, data(), acl, 0));
    }
    int flags = oneOf(List.of(0, 0, 0, 0, 1, 1, 2, 3));
    return Request.of(type, new CreateRequest(path(), data(), acl, flags));
  }

  /** In a {@code multi}, ZooKeeper takes such a step for a request that it cannot parse. */
  private Request createWithInvalidMode() {
    List<ACL> acl = Ids.OPEN_ACL_UNSAFE;
    int flags = oneOf(List.of(-1, 5, 7));
    return random.nextBoolean()
        ? Request.of(OpCode.create, new CreateRequest(path(), data(), acl, flags))
        : Request.of(OpCode.createTTL, new CreateTTLRequest(path(), data(), acl, 0, TTL_MILLIS));
  }

  private Request stepOfMulti() {
    return chance(20) ? check() : write();
  }

  private Request check() {
    return Request.of(OpCode.check, new CheckVersionRequest(path(), version()));
  }

  private Request stepOfMultiRead() {
    return random.nextBoolean()
        ? Request.getData(pathToRead(), random.nextBoolean())
        : Request.getChildren(pathToRead(), random.nextBoolean());
  }

  private Request changeOfWatches() {
    String path = chance(30) ? parent() : pathToRead();
    int watcherType = 1 + random.nextInt(5);
    return switch (random.nextInt(4)) {
      case 0 -> Request.addWatch(path, oneOf(List.of(AddWatchMode.values())));
      case 1 -> Request.of(OpCode.checkWatches, new CheckWatchesRequest(path, watcherType));
      default -> Request.of(OpCode.removeWatches, new RemoveWatchesRequest(path, watcherType));
    };
  }

  private Request otherRead() {
    String path = pathToRead();
    return switch (random.nextInt(8)) {
      case 0, 1 -> Request.of(OpCode.getACL, new GetACLRequest(path));
      case 2, 3 ->
          Request.of(OpCode.getChildren2, new GetChildren2Request(path, random.nextBoolean()));
      case 4 -> Request.of(OpCode.sync, new SyncRequest(path));
      case 5 -> Request.of(OpCode.getEphemerals, new GetEphemeralsRequest(path));
      case 6 -> {
        // For the empty path, which its clients refuse, ZooKeeper counts the root below itself.
        String counted = path.isEmpty() ? "/" : path;
        yield Request.of(OpCode.getAllChildrenNumber, new GetAllChildrenNumberRequest(counted));
      }
      default -> Request.of(OpCode.whoAmI);
    };
  }

  private String pathToRead() {
    if (chance(15)) {
      return chance(40) ? oneOf(BUILT_IN) : chance(30) ? "" : top;
    }
    return path();
  }

  private String path() {
    if (chance(5)) {
      return chance(20) ? oneOf(List.of("a", "a/b")) : parent() + oneOf(BAD_ENDS);
    }
    return validPath();
  }

  private String validPath() {
    if (!created.isEmpty() && chance(40)) {
      return oneOf(created.subList(Math.max(0, created.size() - 6), created.size()));
    }
    return parent() + oneOf(NAMES);
  }

  private String parent() {
    return top + (chance(50) ? "" : oneOf(NAMES) + (chance(75) ? "" : oneOf(NAMES)));
  }

  private int version() {
    return chance(75) ? Request.ANY_VERSION : oneOf(List.of(0, 0, 1, 2, -2, Integer.MAX_VALUE));
  }

  private byte @Nullable [] data() {
    byte[] data = new byte[random.nextInt(4)];
    random.nextBytes(data);
    return chance(20) ? null : data;
  }

  private List<ACL> acl() {
    return some(
        3,
        () ->
            new ACL(
                chance(50) ? Perms.ALL : random.nextInt(Perms.ALL + 1),
                oneOf(chance(5) ? INVALID_IDS : ids)));
  }

  private boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  private <T> T oneOf(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
