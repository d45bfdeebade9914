/** The commands that show and change groups of shards. */
@NullMarked
package io.lockstep.cli.shards;

import org.jspecify.annotations.NullMarked;
