/** The commands that run beside a program without a client library: kv sync and register. */
@NullMarked
package io.lockstep.cli.agent;

import org.jspecify.annotations.NullMarked;
