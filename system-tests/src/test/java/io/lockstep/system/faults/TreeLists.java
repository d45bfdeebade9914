package io.lockstep.system.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.cli.check.ListStore;
import io.lockstep.linearizability.ListTransaction;
import io.lockstep.linearizability.ListTransaction.Outcome;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.zookeeper.Frame;
import io.lockstep.system.zookeeper.RawSession;
import io.lockstep.system.zookeeper.Request;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.jspecify.annotations.Nullable;

/**
 * Lists in znodes, through {@code multi} and {@code multiRead}. The version of a node is the length
 * of its list.
 */
final class TreeLists implements ListStore, AutoCloseable {
  private static final int CALLS_OF_SESSION = 50;

  private final ClientContext context;
  private @Nullable RawSession session;
  private int calls;

  TreeLists(ClientContext context) {
    this.context = context;
  }

  @Override
  public @Nullable Map<String, String> read(String folder, List<String> keys) {
    Frame reply =
        call(
            OpCode.multiRead,
            keys.stream().map(key -> Request.getData(path(folder, key), false)).toList());
    if (reply != null
        && reply.all(ErrorResponse.class).size() == keys.size()
        && reply.outcome() == Code.NONODE) {
      call(
          OpCode.multi,
          KEYS.stream()
              .map(key -> Request.create(path(folder, key), CreateMode.PERSISTENT))
              .toList());
      return ListStore.missing(keys);
    }
    if (reply == null || reply.error() != Code.OK) {
      return null;
    }
    assertEquals(Code.OK, reply.outcome(), "the nodes of one multi exist together");
    Map<String, String> texts = new TreeMap<>();
    for (int i = 0; i < keys.size(); i++) {
      texts.put(keys.get(i), new String(reply.all(GetDataResponse.class).get(i).getData(), UTF_8));
    }
    return texts;
  }

  @Override
  public Outcome write(String folder, ListTransaction planned) {
    List<Request> steps = new ArrayList<>();
    planned
        .reads()
        .forEach((key, list) ->
            steps.add(
                planned.appends().contains(key)
                    ? Request.setData(
                        path(folder, key),
                        ListStore.textOf(planned.after(key)).getBytes(UTF_8),
                        list.size())
                    : Request.of(
                        OpCode.check, new CheckVersionRequest(path(folder, key), list.size()))));
    Frame reply = call(OpCode.multi, steps);
    return switch (reply == null ? Code.CONNECTIONLOSS : reply.outcome()) {
      case OK -> Outcome.COMMITTED;
      case BADVERSION, NONODE -> Outcome.REFUSED;
      default -> Outcome.UNKNOWN;
    };
  }

  private static String path(String folder, String key) {
    return "/" + folder.replace('/', '_') + key;
  }

  /** Returns null if the connection fails. */
  private @Nullable Frame call(int type, List<Request> steps) {
    try {
      if (session == null || ++calls % CALLS_OF_SESSION == 0) {
        close();
        TestNodeProcess node = context.node();
        session =
            RawSession.open(
                new InetSocketAddress(node.uri("").getHost(), node.zookeeperPort()),
                ClientContext.SOCKET_TIMEOUT);
      }
      return session.call(Request.ofSteps(type, steps));
    } catch (IOException _) {
      close();
      return null;
    }
  }

  @Override
  public void close() {
    try (RawSession _ = session) {
      session = null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
