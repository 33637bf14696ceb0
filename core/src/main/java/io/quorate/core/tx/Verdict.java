package io.quorate.core.tx;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A participant's answer to one call. Only {@link Ok}, {@link No} and {@link Conflict} are
 * definite; a lost reply is {@link Unknown}, not a failure.
 */
public sealed interface Verdict {

  /**
   * It is done, now or by an earlier attempt.
   *
   * @param result the encoded answer, owned by the receiver; the same for every attempt
   */
  record Ok(byte[] result) implements Verdict {
    public Ok {
      requireNonNull(result, "result");
    }

    @Override
    public String toString() {
      return "Ok[" + result.length + " bytes]";
    }
  }

  /**
   * It was refused for a business reason and has had no effect.
   *
   * @param reason for people to read
   */
  record No(String reason) implements Verdict {
    public No {
      requireNonNull(reason, "reason");
    }
  }

  /**
   * The opposite of what is asked has already been made final at the participant, for example a
   * cancel after a confirm. This is never normal: an operator has to check.
   *
   * @param fact the branch's state at the participant
   */
  record Conflict(String fact) implements Verdict {
    public Conflict {
      requireNonNull(fact, "fact");
    }
  }

  /**
   * It may or may not have happened.
   *
   * @param cause what went wrong, for people to read
   */
  record Unknown(String cause) implements Verdict {
    private static final String IN_PROGRESS = "an earlier call may still be in progress: ";
    private static final String NOT_SENT = "rejected before it was sent: ";
    private static final int CAUSES_MAX = 10;
    private static final Pattern RETRY_AFTER = Pattern.compile(" \\(retry after (\\d{1,4}) s\\)$");

    public Unknown {
      requireNonNull(cause, "cause");
    }

    /**
     * The participant may still be working on an earlier attempt. The call is repeated without
     * using up an attempt, within the patience of its step or participant.
     */
    public static Unknown inProgress(String cause) {
      return new Unknown(IN_PROGRESS + cause);
    }

    /** Whether it was made by {@link #inProgress}. */
    public boolean isInProgress() {
      return cause.startsWith(IN_PROGRESS);
    }

    /**
     * The call was rejected on this side, before any effect. It is repeated without using up an
     * attempt, within the patience of its step or participant.
     */
    public static Unknown notSent(String cause) {
      return new Unknown(NOT_SENT + cause);
    }

    /** Whether it was made by {@link #notSent}. */
    public boolean isNotSent() {
      return cause.startsWith(NOT_SENT);
    }

    /** The verdict for an exception: {@link #notSent} if it, or a cause, is {@link NotSent}. */
    public static Unknown of(Throwable thrown) {
      Throwable each = thrown;
      for (int depth = 0; each != null && depth < CAUSES_MAX; depth++, each = each.getCause()) {
        if (each instanceof NotSent) {
          return notSent(each.toString());
        }
      }
      return new Unknown(thrown.toString());
    }

    /**
     * The same with the least pause before the next attempt: whole seconds, up to an hour. The
     * cause says so.
     */
    public Unknown retryAfter(Duration pause) {
      return new Unknown(cause + " (retry after " + Math.clamp(pause.toSeconds(), 0, 3600) + " s)");
    }

    /** The longer one of a planned pause and that of {@link #retryAfter}. */
    public Duration pause(Duration planned) {
      Matcher asked = RETRY_AFTER.matcher(cause);
      Duration least = Duration.ofSeconds(asked.find() ? Long.parseLong(asked.group(1)) : 0);
      return planned.compareTo(least) < 0 ? least : planned;
    }
  }

  /**
   * The participant is still working on it.
   *
   * @param pollAfter when to ask again; not negative
   */
  record Ongoing(Duration pollAfter) implements Verdict {
    public Ongoing {
      requireNonNull(pollAfter, "pollAfter");
      if (pollAfter.isNegative()) {
        throw new IllegalArgumentException("pollAfter: " + pollAfter + " (expected: >= 0)");
      }
    }
  }
}
