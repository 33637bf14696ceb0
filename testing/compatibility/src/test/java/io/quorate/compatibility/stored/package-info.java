/**
 * Tests that today's classes read what every release has stored.
 *
 * <p>A <em>store</em> is the data that one program left in a directory or a database, usually when
 * it was killed. It is committed as a {@link FrozenStore}, with the <em>facts</em> that its
 * <em>reader</em>, a {@link Store}, must report. {@link Freezer} creates one from today's code.
 */
@NullMarked
package io.quorate.compatibility.stored;

import org.jspecify.annotations.NullMarked;
