package io.lockstep.frontend.request;

import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.ImportState;
import java.util.Locale;

/** Describes the states of the nodes of an import. */
public final class ImportProblems {
  private ImportProblems() {}

  static Problem of(Failure.ImportRefused refused) {
    ImportState state = refused.state();
    Problem problem =
        Problem.of(
                state == ImportState.DENIED ? ProblemCode.ACL_DENIED : ProblemCode.IMPORT_REFUSED,
                "nodes[" + refused.node() + "] " + reason(state))
            .with("field", "nodes[" + refused.node() + "]");
    return state == ImportState.FUTURE_ZXID
        ? problem.withHttpAdvice("POST /v1/cluster/revision raises the revision")
        : problem;
  }

  public static String name(ImportState state) {
    return state.name().toLowerCase(Locale.ROOT);
  }

  /** Continues a sentence that begins with the node. */
  public static String reason(ImportState state) {
    return switch (state) {
      case MISSING -> "is missing in Lockstep";
      case SAME -> "is the same in Lockstep";
      case SAME_STAT -> "has the same Stat in Lockstep, where its ACL hides the rest";
      case DIFFERENT -> "is different in Lockstep, or is an ancestor whose ACL allows more there";
      case DENIED -> "needs the right create on its parent in Lockstep: give digest credentials";
      case NO_PARENT -> "has an ephemeral parent in Lockstep, or none: import parents first";
      case BAD_PATH -> "has a path that is invalid, longer than 16 KiB, or below /zookeeper";
      case BAD_ACL ->
          "has an ACL that Lockstep cannot hold: it takes 1 to 256 valid entries of the schemes"
              + " world, digest, ip, x509 and sasl, with ids of up to 1 KiB";
      case BAD_STAT -> "has negative or contradicting numbers in its Stat: create the znode again";
      case TOO_LARGE -> "has more data than --zookeeper-request-max allows: 1 MiB by default";
      case FUTURE_ZXID -> "has a zxid above the revision: raise the revision of the cluster first";
    };
  }
}
