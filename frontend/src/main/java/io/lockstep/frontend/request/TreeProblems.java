package io.lockstep.frontend.request;

import io.lockstep.kv.command.TreeError;

/** Describes why an edit of nodes has failed. */
final class TreeProblems {
  private TreeProblems() {}

  static Problem of(TreeError error) {
    return switch (error) {
      case NO_NODE ->
          Problem.of(
              ProblemCode.NODE_NOT_FOUND, "the znode or its parent does not exist: create it");
      case NO_AUTH ->
          Problem.of(
                  ProblemCode.ACL_DENIED,
                  "an ACL forbids the change: give digest credentials, or ask an administrator")
              .withHttpAdvice("send digest credentials in the header Lockstep-Digest");
      case NODE_EXISTS ->
          Problem.of(ProblemCode.NODE_EXISTS, "the znode exists: set its data instead");
      case BAD_VERSION ->
          Problem.of(ProblemCode.NODE_CHANGED, "a znode has changed meanwhile: read it again");
      case NOT_EMPTY ->
          Problem.of(ProblemCode.NODE_NOT_EMPTY, "the znode has children: delete its subtree");
      case NO_CHILDREN_FOR_EPHEMERALS ->
          Problem.of(
              ProblemCode.NODE_EPHEMERAL,
              "an ephemeral znode takes no children, and only its ZooKeeper session can change it:"
                  + " stop its client, or remove the session");
      case INVALID_ACL ->
          FieldProblems.bad(
                  "acl",
                  "needs 1 to 256 valid entries of the schemes world, auth, digest, ip, x509 and"
                      + " sasl")
              .problem();
      case BAD_ARGUMENTS, QUOTA_EXCEEDED ->
          Problem.of(
              ProblemCode.NOT_ALLOWED,
              "the root and ZooKeeper's own znodes must stay: name another path");
    };
  }
}
