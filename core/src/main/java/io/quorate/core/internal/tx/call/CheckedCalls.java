package io.quorate.core.internal.tx.call;

/** Implemented by the participants of a commitment protocol, if any can be guarded or external. */
public interface CheckedCalls {
  /** Returns the check of a participant. Pure. */
  Check check(String participant);

  /** Returns the check of a participant, which is unchecked unless its table implements this. */
  static Check of(Object participants, String participant) {
    return participants instanceof CheckedCalls calls
        ? calls.check(participant)
        : new Check.Unchecked();
  }
}
