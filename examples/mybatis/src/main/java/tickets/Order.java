package tickets;

/** The saga's input. It includes the tenant, because steps run on other threads and instances. */
record Order(String id, String tenant, int seats, int cents) {}
