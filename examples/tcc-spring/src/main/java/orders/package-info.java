/** The order service, which coordinates a booking and takes part in it with the order. */
@NullMarked
package orders;

import org.jspecify.annotations.NullMarked;
