package io.lockstep.client;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The state of the cluster as one node sees it. A node also reports it without a leader. */
public interface ClusterStatus {
  /** A member of the cluster. */
  interface Member {
    /** Returns the name of the member. */
    String id();

    /** Returns {@code voter}, {@code learner} or {@code observer}. */
    String role();

    /** Returns the URL for clients, if the member has announced it. */
    Optional<String> endpoint();

    /** Returns whether the reporting node has a connection to the member. */
    boolean isConnected();

    /** Returns the zone of the member, if it has reported one. */
    Optional<String> zone();

    /** Returns the version of the member's program, if it has reported one. */
    Optional<String> version();

    /** Returns the number of committed entries that the member had not applied at its report. */
    OptionalLong lag();
  }

  /** Returns the name of the reporting node. */
  String node();

  /** Returns the name of the leader, if the node knows one. */
  Optional<String> leader();

  /** Returns the zone that is preferred for the leader, if there is one. */
  Optional<String> leaderZone();

  /** Returns the revision that the node has reached. */
  long revision();

  /** Returns the level of the cluster, which determines the available features. */
  int level();

  /** Returns the members. */
  List<Member> members();

  /** Returns problems that have no other symptom yet, such as a certificate that expires soon. */
  List<String> warnings();
}
