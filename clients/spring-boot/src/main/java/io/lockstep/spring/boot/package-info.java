/** Spring Boot's auto-configuration of the client and its adapters. */
@NullMarked
package io.lockstep.spring.boot;

import org.jspecify.annotations.NullMarked;
