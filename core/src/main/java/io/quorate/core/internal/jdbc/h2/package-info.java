/**
 * The log's SQL for H2, which supports one active coordinator.
 *
 * <p>For terminology, see {@link io.quorate.core.tx.log.jdbc}.
 */
@NullMarked
package io.quorate.core.internal.jdbc.h2;

import org.jspecify.annotations.NullMarked;
