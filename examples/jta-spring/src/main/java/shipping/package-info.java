/**
 * JTA transactions across a database and a queue. {@code JtaConfiguration} sets them up, {@code
 * Orders} sends and receives the messages, and {@code Checkout} limits the concurrent callers.
 */
@NullMarked
package shipping;

import org.jspecify.annotations.NullMarked;
