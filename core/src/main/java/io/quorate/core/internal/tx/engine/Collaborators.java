package io.quorate.core.internal.tx.engine;

import java.time.InstantSource;
import java.util.function.Supplier;

/** The parts of an engine that all of its transactions use. */
record Collaborators(
    RuntimePort port,
    LogWriter writer,
    InstantSource clock,
    Lifecycle lifecycle,
    TransactionEvents events,
    EntryTable table,
    LockWaiters lockWaiters,
    Quarantine quarantine,
    Ownership ownership,
    Supplier<Loader> loader) {}
