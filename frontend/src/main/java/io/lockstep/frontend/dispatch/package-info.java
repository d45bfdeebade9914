/** Accepts connections and requests, and checks them before a resource serves them. */
@NullMarked
package io.lockstep.frontend.dispatch;

import org.jspecify.annotations.NullMarked;
