/** The quotas of prefixes and users, and the counts that they limit. */
@NullMarked
package io.lockstep.kv.quota;

import org.jspecify.annotations.NullMarked;
