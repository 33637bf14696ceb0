package io.quorate.gateway.internal.guard;

import io.quorate.core.tx.remote.TxHeaders;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The lower-case names of the participant protocol's headers, for routes that {@linkplain
 * GuardRules#admitsTransactions admit transactions}. The rest of the prefix {@code tx-} stays
 * reserved.
 */
public final class TransactionHeaders {
  /** The request headers that identify a branch. */
  public static final Set<String> REQUEST =
      Stream.concat(TxHeaders.NAMES.stream(), Stream.of(TxHeaders.DUE))
          .map(name -> name.toLowerCase(Locale.ROOT))
          .collect(Collectors.toUnmodifiableSet());

  /** The gRPC trailers that carry a participant's verdict and receipt. */
  public static final List<String> TRAILERS =
      List.of("tx-receipt", "tx-refused", "tx-conflict", "tx-ongoing");

  private TransactionHeaders() {}
}
