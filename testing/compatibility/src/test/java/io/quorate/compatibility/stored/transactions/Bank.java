package io.quorate.compatibility.stored.transactions;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.tcc.Participant;
import io.quorate.tcc.Resource;
import io.quorate.tcc.TccCall;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The TCC participants of {@link Orders}, which need no database. */
final class Bank {
  record Move(String account, long cents, Optional<Map<String, String>> labels) {
    @Override
    public String toString() {
      return account + ' ' + cents + ' ' + labels.map(TreeMap::new);
    }
  }

  private static final Retry LATER =
      Retry.exponential(Duration.ofSeconds(12), Duration.ofSeconds(12)).jitter(0);

  final Participant<Move, String> giver;
  final Participant<Move, Long> taker;
  final Participant<String, byte[]> notary;

  Bank(CallRecorder calls) {
    Terms terms = new Terms(Duration.ofSeconds(60), Retry.forever().attempts(2), LATER);
    giver =
        Participant.named("giver", Move.class, String.class)
            .local(new Account<>(calls, "receipt"))
            .on(terms);
    taker =
        Participant.named("taker", Move.class, Long.class)
            .local(new Account<>(calls, 77L))
            .on(terms);
    notary =
        Participant.named("notary", Codec.string(), Codec.bytes())
            .calls((ref, deed) -> {
              calls.called(ref, deed);
              return new Verdict.Ok(new byte[] {9});
            })
            .on(terms);
  }

  Participant<?, ?>[] all() {
    return new Participant<?, ?>[] {giver, taker, notary};
  }

  private record Account<R>(CallRecorder calls, R receipt) implements Resource<Move, R> {
    @Override
    public R reserve(TccCall<R> call, Move move) throws Exception {
      calls.called(call.branch(), move);
      return receipt;
    }

    @Override
    public void confirm(TccCall<R> call, Move move) throws Exception {
      calls.called(call.branch(), move + " held " + call.held());
    }

    @Override
    public void cancel(TccCall<R> call, Move move) throws Exception {
      calls.called(call.branch(), move);
    }
  }
}
