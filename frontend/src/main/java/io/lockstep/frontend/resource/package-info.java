/** Routing, and the code that all resources share: reads, writes and common parameters. */
@NullMarked
package io.lockstep.frontend.resource;

import org.jspecify.annotations.NullMarked;
