/**
 * Parts that several transaction logs share: identity, scans, search, the detection of lost
 * commits, and the interfaces of a log that replicas share.
 */
@NullMarked
package io.quorate.core.internal.tx.log;

import org.jspecify.annotations.NullMarked;
