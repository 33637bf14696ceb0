package payouts;

/** An amount to move from a seller's balance to their bank account. */
record Payout(String seller, long cents) {}
