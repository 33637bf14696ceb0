/**
 * The embedded transaction log, which is stored in a directory that one process owns. A {@link
 * io.quorate.core.tx.log.file.FileTransactionLog} validates each append in memory and writes the
 * accepted ones to a {@link io.quorate.core.wal.WriteAheadLog}, in the same order; opening it
 * rebuilds the in-memory state by replaying that log.
 *
 * <pre>
 *   append ─▶ EpochGate ─▶ Table (sequence, locks, due) ─▶ Journal ─▶ WriteAheadLog
 *               fenced?      one lock per transaction          │
 *   read, due, list ◀─ Table ─ waits until durable ◀───────────┘
 *
 *   Checkpointer: copies live records out of the older half, then truncates it
 * </pre>
 *
 * <h2>Terminology</h2>
 *
 * <ul>
 *   <li>A <em>CARRY record</em> is a copy of earlier appends, which a checkpoint writes so that the
 *       originals can be deleted.
 *   <li>A <em>piece</em> is a byte array with one or more consecutive encoded appends.
 *   <li>A <em>forgotten</em> entry has been removed from memory.
 * </ul>
 *
 * <h2>Format, version 1</h2>
 *
 * Each record of the write-ahead log has a type. Numbers are big endian. The header words remain
 * readable when the payload is corrupt. They identify the epoch and sequence number of a lost
 * record, and the known transactions to which it may have belonged.
 *
 * <pre>
 *   type       word0         word1                                  payload
 *   1 APPEND   epoch number  CRC32C of the id, 32 | sequence, 32    one append
 *   2 CARRY    epoch number  CRC32C of the id, 32 | ended, 1 |      appends of one transaction
 *                            sequence, 31
 *   3 EPOCH    epoch number  0                                      mark, owner in ASCII
 *   4 TIME     epoch number  0                                      mark
 *   5 CLOSE    epoch number  0                                      mark
 *
 *   append: offset  bytes
 *                0      4  length of the append, this field included
 *                4      1  format version, 1
 *                5      1  length n of the id
 *                6      4  sequence of the first record
 *               10      8  epoch number
 *               18     12  the log's time: seconds 8, nanoseconds 4
 *               30      n  the id in ASCII
 *             30+n         records up to the end
 *
 *   record: 1 kind: BEGIN 1, STEP 2, DECIDE 3, PARK 4, RESOLVE 5, END 6
 *           1 flags: fsync 1, has due 2, has locks 4
 *           4 length of the body
 *          12 due, if any: seconds 8, nanoseconds 4
 *             locks, if any: count 4, then each: length 1, chars 2 each (any string survives)
 *             body
 *
 *   mark:   1 format version, 1
 *          12 the log's time: seconds 8, nanoseconds 4
 * </pre>
 *
 * Replaying a CARRY record while the originals still exist has no effect. It contains consecutive
 * appends of one transaction. A transaction that is too large for one CARRY record is split over
 * several, starting from its first append. Each has a flag for whether the transaction had ended: a
 * crash during a checkpoint followed by a truncation can leave any fragment of a finished and
 * expired transaction, and that fragment must not be mistaken for an open transaction.
 */
@NullMarked
package io.quorate.core.tx.log.file;

import org.jspecify.annotations.NullMarked;
