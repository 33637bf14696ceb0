/** Tests against servers in containers; they run in the profile {@code containers}. */
@NullMarked
package io.quorate.testkit.containers;

import org.jspecify.annotations.NullMarked;
