package io.quorate.raft.internal.replica;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.LongConsumer;

/** Stream wrappers that report the number of bytes read or written. */
final class Counting {
  private Counting() {}

  static InputStream of(InputStream source, LongConsumer passed) {
    return new FilterInputStream(source) {
      @Override
      public int read() throws IOException {
        passed.accept(1);
        return in.read();
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        int read = in.read(bytes, offset, length);
        passed.accept(Math.max(0, read));
        return read;
      }
    };
  }

  static OutputStream of(OutputStream target, LongConsumer passed) {
    return new FilterOutputStream(target) {
      @Override
      public void write(int one) throws IOException {
        passed.accept(1);
        out.write(one);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        passed.accept(length);
        out.write(bytes, offset, length);
      }
    };
  }
}
