/** Starts the server or the command line from the runnable jar. It has no API. */
@NullMarked
package io.lockstep.server;

import org.jspecify.annotations.NullMarked;
