package io.quorate.demo.load;

import io.quorate.demo.database.Databases;
import io.quorate.demo.database.Department;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;

/** Inserts the initial stock and opening balances. */
public final class InitialData {
  /** The number of tills: rows that accumulate captured payments for settlement to the bank. */
  public static final int TILLS = 16;

  private InitialData() {}

  /**
   * Fills the warehouse, the accounts, the wallets and the tills. Existing rows stay as they are.
   */
  public static void fill(Databases databases, OrderMix mix) throws SQLException {
    String item = "item (sku, initial, available)";
    String wallet = "wallet (customer, opening, available)";
    int customers = mix.customers();
    try (Connection stock = databases.connect(Department.STOCK);
        Connection payment = databases.connect(Department.PAYMENT);
        Connection orders = databases.connect(Department.ORDERS);
        Statement tills = payment.createStatement()) {
      insert(stock, item, OrderMix.ITEMS, OrderMix::sku, number -> OrderMix.INITIAL_STOCK);
      insert(stock, item, OrderMix.RARE_ITEMS, OrderMix::rareSku, number -> mix.rareInitial());
      insert(payment, "account (customer, opening, balance)", customers, n -> n, mix::openingCents);
      insert(payment, wallet, customers, n -> n, mix::openingCents);
      insert(orders, wallet, customers, n -> n, mix::openingPoints);
      for (String table : List.of("till", "settled")) {
        tills.execute(
            String.format(
                Locale.ROOT,
                "insert into %s select generate_series(0, %d), 0 on conflict do nothing",
                table,
                TILLS - 1));
      }
    }
  }

  /**
   * Inserts rows with three columns: a key, the initial amount and the current amount. Both amounts
   * start out equal.
   */
  private static void insert(
      Connection database,
      String table,
      int rows,
      IntFunction<Object> key,
      IntToLongFunction amount)
      throws SQLException {
    try (PreparedStatement insert =
        database.prepareStatement(
            "insert into " + table + " values (?, ?, ?) on conflict do nothing")) {
      for (int number = 0; number < rows; number++) {
        insert.setObject(1, key.apply(number));
        insert.setLong(2, amount.applyAsLong(number));
        insert.setLong(3, amount.applyAsLong(number));
        insert.addBatch();
      }
      insert.executeBatch();
    }
  }
}
