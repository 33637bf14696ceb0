/**
 * Checks today's classes against the jars of earlier releases: the public API, configuration keys,
 * commands and SQL scripts are still there, and what those releases stored still opens. {@code
 * .ci/long compatibility} builds the jars and runs these tests.
 */
package io.quorate.compatibility;
