/** The routes that set the quotas of prefixes and users, and that show their usage. */
@NullMarked
package io.lockstep.http.quotas;

import org.jspecify.annotations.NullMarked;
