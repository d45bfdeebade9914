package io.lockstep.frontend.request;

/**
 * Thrown if a request is invalid. Nothing was done, and {@link #problem} is the response. Has no
 * stack trace, so it is cheap.
 */
public final class ProblemException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Problem problem;

  public ProblemException(Problem problem) {
    super(problem.detail(), null, false, false);
    this.problem = problem;
  }

  public ProblemException(ProblemCode code, String detail) {
    this(Problem.of(code, detail));
  }

  /** The response. */
  public Problem problem() {
    return problem;
  }
}
