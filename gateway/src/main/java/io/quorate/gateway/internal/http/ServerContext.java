package io.quorate.gateway.internal.http;

/** The settings and the state that all connections of a server share. */
record ServerContext(
    HttpLimits limits, BufferBudget buffers, HttpDate date, Exchange.Handler handler) {
  ServerContext(HttpLimits limits, HttpDate date, Exchange.Handler handler) {
    this(limits, new BufferBudget(limits.bufferBytes()), date, handler);
  }
}
