/** The readers of Raft's directories, backups and recorded histories. */
@NullMarked
package io.quorate.compatibility.stored.raft;

import org.jspecify.annotations.NullMarked;
