package io.quorate.gateway.internal.json;

/** Validates and encodes single characters in UTF-8 (RFC 3629). */
final class Utf8 {
  static final int SEQUENCE_BYTES_MAX = 4;

  private Utf8() {}

  /** Returns the length of the multi-byte sequence at an offset, or 0 if there is no valid one. */
  static int sequenceLength(byte[] bytes, int at, int end) {
    int first = bytes[at] & 0xff;
    int length = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
    if (first < 0xc2 || first > 0xf4 || length > end - at) {
      return 0;
    }
    // The range of the second byte excludes overlong forms, surrogates and values beyond U+10FFFF.
    int second = bytes[at + 1] & 0xff;
    boolean isValid =
        second >= (first == 0xe0 ? 0xa0 : first == 0xf0 ? 0x90 : 0x80)
            && second <= (first == 0xed ? 0x9f : first == 0xf4 ? 0x8f : 0xbf)
            && (length < 3 || (bytes[at + 2] & 0xc0) == 0x80)
            && (length < 4 || (bytes[at + 3] & 0xc0) == 0x80);
    return isValid ? length : 0;
  }

  /** Writes a code point and returns the offset after it. */
  static int encode(int codePoint, byte[] bytes, int at) {
    int more = codePoint < 0x80 ? 0 : codePoint < 0x800 ? 1 : codePoint < 0x10000 ? 2 : 3;
    bytes[at] = (byte) (more == 0 ? codePoint : (0xff80 >> more) | (codePoint >> (6 * more)));
    for (int i = 1; i <= more; i++) {
      bytes[at + i] = (byte) (0x80 | ((codePoint >> (6 * (more - i))) & 0x3f));
    }
    return at + more + 1;
  }
}
