/** Fixtures that the test kit shares with Quorate's own tests. Not API. */
@NullMarked
package io.quorate.testkit.internal;

import org.jspecify.annotations.NullMarked;
