/** Credentials: tokens, passwords and logins, and the permissions that a request needs. */
@NullMarked
package io.lockstep.frontend.auth;

import org.jspecify.annotations.NullMarked;
