/**
 * Sees and changes running groups: {@link io.quorate.raft.operator.OperatorService} on each node,
 * {@link io.quorate.raft.operator.RaftOperator} for programs, and a command line tool.
 */
@NullMarked
package io.quorate.raft.operator;

import org.jspecify.annotations.NullMarked;
