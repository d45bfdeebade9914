/** Sockets, and the two protocols on them: HTTP/1.1 and HTTP/2. */
@NullMarked
package io.lockstep.frontend.connection;

import org.jspecify.annotations.NullMarked;
