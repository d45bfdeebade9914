package io.lockstep.http.findings;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;

/**
 * A problem that needs an operator.
 *
 * @param text says what is wrong and what to do
 */
public record Finding(FindingCode code, Subject subject, String text) {
  /** The thing that has the problem. Only {@link #CLUSTER} has no name. */
  public record Subject(String kind, Bytes name) {
    static final Subject CLUSTER = new Subject("cluster", Bytes.EMPTY);

    static Subject member(NodeId id) {
      return named("member", id.text());
    }

    static Subject named(String kind, String name) {
      return new Subject(kind, Bytes.utf8(name));
    }

    static Subject object(ObjectKind kind, Bytes name) {
      return new Subject(kind.text(), name);
    }
  }

  static Finding ofCluster(FindingCode code, String text) {
    return new Finding(code, Subject.CLUSTER, text);
  }

  static Finding ofMember(FindingCode code, NodeId member, String text) {
    return new Finding(code, Subject.member(member), text);
  }

  /** Formats a count with a regular noun: {@code 1 shard}, {@code 2 shards}. */
  static String count(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  void write(JsonWriter json) {
    json.begin().field("code", code.text()).field("severity", code.severity().text());
    json.name("subject").begin().field("kind", subject.kind());
    if (!subject.equals(Subject.CLUSTER)) {
      json.key("name", subject.name());
    }
    json.end().field("text", text).end();
  }
}
