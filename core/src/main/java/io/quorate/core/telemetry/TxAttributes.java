package io.quorate.core.telemetry;

import static io.opentelemetry.api.common.AttributeKey.booleanKey;
import static io.opentelemetry.api.common.AttributeKey.longKey;
import static io.opentelemetry.api.common.AttributeKey.stringKey;

import io.opentelemetry.api.common.AttributeKey;

/**
 * The OpenTelemetry attribute keys of transaction spans and metrics. The package description lists
 * where each is used.
 */
public final class TxAttributes {
  /** The transaction ID. */
  public static final AttributeKey<String> ID = stringKey("quorate.tx.id");

  /** The kind of protocol: {@code saga}, {@code tcc}, {@code twopc}. */
  public static final AttributeKey<String> FAMILY = stringKey("quorate.tx.protocol.family");

  /** The protocol's name within its family. */
  public static final AttributeKey<String> NAME = stringKey("quorate.tx.protocol.name");

  /** The protocol's version. */
  public static final AttributeKey<Long> VERSION = longKey("quorate.tx.protocol.version");

  /** Whether the transaction was recovered from the log. */
  public static final AttributeKey<Boolean> RECOVERED = booleanKey("quorate.tx.recovered");

  /** Whether this instance can run a version of a definition. */
  public static final AttributeKey<Boolean> RUNNABLE = booleanKey("quorate.tx.runnable");

  /** The outcome of the transaction, or of this process's part in it. */
  public static final AttributeKey<String> OUTCOME = stringKey("quorate.tx.outcome");

  /** The branch's name. */
  public static final AttributeKey<String> BRANCH = stringKey("quorate.tx.branch");

  /** The phase that was called. */
  public static final AttributeKey<String> PHASE = stringKey("quorate.tx.phase");

  /** The attempt number, starting at 1 for each phase. */
  public static final AttributeKey<Long> ATTEMPT = longKey("quorate.tx.attempt");

  /** The coordinator's fencing token. */
  public static final AttributeKey<Long> EPOCH = longKey("quorate.tx.epoch");

  /** The participant's verdict. */
  public static final AttributeKey<String> VERDICT = stringKey("quorate.tx.verdict");

  /** Whether an append waited for its fsync: {@code forced} or {@code lazy}. */
  public static final AttributeKey<String> FORCE = stringKey("quorate.tx.force");

  /** The standard {@code error.type} attribute of the OpenTelemetry semantic conventions. */
  public static final AttributeKey<String> ERROR_TYPE = stringKey("error.type");

  private TxAttributes() {}
}
