/** The implementation of the client. It is not part of the API and can change in any release. */
@NullMarked
package io.lockstep.client.internal;

import org.jspecify.annotations.NullMarked;
