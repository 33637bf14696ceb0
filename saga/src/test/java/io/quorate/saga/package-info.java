/** Tests of sagas: of the state machine's records and effects, and of coordinators on real logs. */
@NullMarked
package io.quorate.saga;

import org.jspecify.annotations.NullMarked;
