/** TLS on the client port: its certificates, and those of the clients. */
@NullMarked
package io.lockstep.frontend.tls;

import org.jspecify.annotations.NullMarked;
