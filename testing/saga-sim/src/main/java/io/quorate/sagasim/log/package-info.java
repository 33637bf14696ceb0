/**
 * An in-memory model of the shared log on PostgreSQL, which passes the same contract tests. Each
 * process opens a {@link io.quorate.sagasim.log.SimLog} on the one {@link
 * io.quorate.sagasim.log.SimDatabase}, through a {@link io.quorate.sagasim.log.DatabaseLink} that
 * can delay or fail any statement.
 */
@NullMarked
package io.quorate.sagasim.log;

import org.jspecify.annotations.NullMarked;
