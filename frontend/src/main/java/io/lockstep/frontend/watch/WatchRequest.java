package io.lockstep.frontend.watch;

import io.lockstep.kv.watch.Selection;
import org.jspecify.annotations.Nullable;

/**
 * One of several watches that are opened on one stream.
 *
 * @param name the id of the watch in its frames
 * @param after the watch begins after this revision
 * @param state the initial state to send first; null for none
 * @param previous see {@link WatchFormat#previous}
 */
public record WatchRequest(
    String name,
    Selection selection,
    long after,
    @Nullable WatchInitialState state,
    boolean previous) {}
