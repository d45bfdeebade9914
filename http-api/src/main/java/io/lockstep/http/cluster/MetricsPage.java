package io.lockstep.http.cluster;

/** Supplies the page at {@code /metrics}. */
public interface MetricsPage {
  /** The media type of {@link #text}. */
  String contentType();

  /** Returns the current metrics. Called on one worker thread. */
  String text();
}
