/** The readers of what participants store: barrier rows, receipts and idempotency keys. */
@NullMarked
package io.quorate.compatibility.stored.participants;

import org.jspecify.annotations.NullMarked;
