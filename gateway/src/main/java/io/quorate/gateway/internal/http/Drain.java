package io.quorate.gateway.internal.http;

/** Events that tell a connection that the server ends. */
enum Drain {
  /** Tells the client to send no more requests. Those that are on their way are still served. */
  ANNOUNCE,

  /** Closes the connection as soon as it has no request. */
  CLOSE
}
