package io.lockstep.client;

/**
 * How the work under a grant has ended, for {@link Grant#setResult}. All readers of the grant's
 * name see it, so it must have no secret. A detail is cut to 64 characters of ASCII.
 */
public final class WorkResult {
  /** The work is finished. */
  public static final WorkResult SUCCESS = new WorkResult("success");

  private static final int DETAIL_MAX = 64;

  private final String text;

  private WorkResult(String text) {
    this.text = text;
  }

  /** The work has failed. The detail is an exit status or the type of an exception. */
  public static WorkResult failure(String detail) {
    return of("failure", detail);
  }

  /** The work had to stop before its end. */
  public static WorkResult stopped(String reason) {
    return of("stopped", reason);
  }

  private static WorkResult of(String kind, String detail) {
    String ascii = detail.replaceAll("[^ -~]", "?");
    return new WorkResult(
        kind + ";" + ascii.substring(0, Math.min(DETAIL_MAX, ascii.length())).strip());
  }

  /** Returns the value of the header {@code Lockstep-Result}. */
  @Override
  public String toString() {
    return text;
  }
}
