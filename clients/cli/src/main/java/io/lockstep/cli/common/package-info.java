/** The parts that all commands share: options, settings, output and exit statuses. */
@NullMarked
package io.lockstep.cli.common;

import org.jspecify.annotations.NullMarked;
