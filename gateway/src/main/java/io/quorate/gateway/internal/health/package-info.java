/**
 * Passive health checking: ejects the endpoints of a target that fail, and probes them until they
 * recover.
 */
@NullMarked
package io.quorate.gateway.internal.health;

import org.jspecify.annotations.NullMarked;
