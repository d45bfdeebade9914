/**
 * Serves the key-value routes: {@code /v1/kv}, {@code /v1/txn}, {@code /v1/counters} and {@code
 * /v1/touch}.
 */
@NullMarked
package io.lockstep.http.keys;

import org.jspecify.annotations.NullMarked;
