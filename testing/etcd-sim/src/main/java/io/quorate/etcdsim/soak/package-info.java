/**
 * Real processes under load, whose leader is killed repeatedly: nothing acknowledged may be lost,
 * and watchers must see each event once.
 */
@NullMarked
package io.quorate.etcdsim.soak;

import org.jspecify.annotations.NullMarked;
