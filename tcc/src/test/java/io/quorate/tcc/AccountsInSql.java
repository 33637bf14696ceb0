package io.quorate.tcc;

import io.quorate.core.tx.barrier.SqlChanges;

/** The equivalent of {@link Accounts} as an {@link SqlResource}. */
final class AccountsInSql implements SqlResource<Move, String> {
  @Override
  public String answer(TccCall<String> call, Move m) {
    return call.key();
  }

  @Override
  public SqlChanges reserve(TccCall<String> call, Move m) {
    return change(m.account(), -m.out(), m.out() + m.in());
  }

  @Override
  public SqlChanges confirm(TccCall<String> call, Move m) {
    return change(m.account(), m.in(), -m.out() - m.in());
  }

  @Override
  public SqlChanges cancel(TccCall<String> call, Move m) {
    return change(m.account(), m.out(), -m.out() - m.in());
  }

  private static SqlChanges change(String account, long free, long held) {
    String sql =
        "update account set free = free + ?, held = held + ? where id = ? and free + ? >= 0";
    return SqlChanges.change(sql, free, held, account, free).orRefuse(account + " has not enough");
  }
}
