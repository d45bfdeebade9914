/**
 * Reads requests and writes responses: parameters, JSON, headers, and problem documents (RFC 9457).
 */
@NullMarked
package io.lockstep.frontend.request;

import org.jspecify.annotations.NullMarked;
