/** The move from etcd: {@code lockstep import-etcd}. */
@NullMarked
package io.lockstep.cli.etcd;

import org.jspecify.annotations.NullMarked;
