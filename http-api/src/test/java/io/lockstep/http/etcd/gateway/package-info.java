/** Tests of the JSON gateway. */
@NullMarked
package io.lockstep.http.etcd.gateway;

import org.jspecify.annotations.NullMarked;
