/** Types that other Quorate modules use. They are not part of the API. */
@NullMarked
package io.quorate.resilience.internal;

import org.jspecify.annotations.NullMarked;
