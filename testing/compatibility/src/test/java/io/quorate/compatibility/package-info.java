/**
 * Checks today's classes against the jars of the last release: its configuration keys, commands and
 * SQL scripts are still there, and its coordinators and participants work with today's. {@code
 * .ci/long compatibility} builds the jars and runs these tests.
 */
package io.quorate.compatibility;
