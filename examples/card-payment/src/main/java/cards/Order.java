package cards;

/** The saga's input. {@code card} is the provider's token, never a card number. */
record Order(String id, String product, String card, long cents) {}
