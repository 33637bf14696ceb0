package io.quorate.raftsim.internal.soak.node;

import io.quorate.raft.transport.SnapshotBytes;
import io.quorate.raft.transport.Transport;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A dynamic proxy for a transport that can slow down its snapshot transfers.
 *
 * @param pauseMillis the delay before each chunk is read
 */
record SlowSnapshots(Transport transport, AtomicLong pauseMillis) implements InvocationHandler {
  Transport view() {
    return (Transport)
        Proxy.newProxyInstance(
            Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, this);
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    if (arguments != null && arguments[arguments.length - 1] instanceof SnapshotBytes bytes) {
      arguments[arguments.length - 1] = new Slow(bytes, bytes.size(), pauseMillis);
    }
    try {
      return method.invoke(transport, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }

  private record Slow(SnapshotBytes bytes, long size, AtomicLong pauseMillis)
      implements SnapshotBytes {
    @Override
    public int read(ByteBuffer target, long offset) throws IOException {
      try {
        Thread.sleep(Duration.ofMillis(pauseMillis.get()));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      return bytes.read(target, offset);
    }

    @Override
    public void close() throws IOException {
      bytes.close();
    }
  }
}
