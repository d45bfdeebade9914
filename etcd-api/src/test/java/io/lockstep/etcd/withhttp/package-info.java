/** Tests of rules that must hold for both the HTTP API and etcd's API on one node. */
@NullMarked
package io.lockstep.etcd.withhttp;

import org.jspecify.annotations.NullMarked;
