/** The airline service, whose controller holds, sells and releases seats. */
@NullMarked
package airline;

import org.jspecify.annotations.NullMarked;
