/** The resources for users, tokens, roles, and the enforcement mode. */
@NullMarked
package io.lockstep.http.users;

import org.jspecify.annotations.NullMarked;
