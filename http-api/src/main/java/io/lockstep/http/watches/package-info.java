/** The routes that open watch streams. */
@NullMarked
package io.lockstep.http.watches;

import org.jspecify.annotations.NullMarked;
