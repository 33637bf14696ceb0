package cards;

/** A payment for an order. The provider stores {@code reference} with the charge. */
record Payment(String reference, String card, int cents) {}
