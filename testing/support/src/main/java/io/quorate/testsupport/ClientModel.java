package io.quorate.testsupport;

/**
 * How a step's client reports the end of a request. {@code EveryScriptTest} runs its scripts on
 * these models, and {@code ClientContractTest} compares the real clients with them.
 */
public enum ClientModel {
  /** {@code HttpParticipant}, which returns a verdict. */
  HTTP_PARTICIPANT,
  /** A stub from {@code TxGrpc.attach}, whose failures go through {@code TxGrpc.verdictOf}. */
  GRPC,
  /** The starter's clients in a guarded or external step, which throw unless they get a body. */
  SPRING;

  /** In place of a status: the connection broke, or the request timed out. */
  public static final int NO_RESPONSE = 0;

  /** In place of a status: the request did not leave. */
  public static final int NO_CONNECTION = -1;

  /** In place of a status: the connection broke during the body of a success. */
  public static final int BROKEN_BODY = -200;

  /** The kinds of verdict that a client gives to a request. */
  public enum Meaning {
    SUCCESS,
    REFUSAL,
    POLL,
    /** A failure that uses up an attempt. */
    FAILURE,
    /** A failure that uses up no attempt during the retry window. */
    IN_PROGRESS
  }

  /**
   * A client's record of one request.
   *
   * @param isThrown whether the step's code gets an exception instead of a result
   */
  public record Report(int status, Meaning meaning, boolean isThrown) {}

  /**
   * Returns the record of a request.
   *
   * @param end the HTTP status, where 409 is a barrier's refusal, or a constant of this class
   */
  public Report report(int end) {
    Meaning meaning =
        switch (end) {
          case 200, 202 -> Meaning.SUCCESS;
          case 409 -> Meaning.REFUSAL;
          case 425 -> Meaning.POLL;
          case BROKEN_BODY -> this == SPRING ? Meaning.SUCCESS : Meaning.FAILURE;
          case NO_RESPONSE, NO_CONNECTION, 429, 504 ->
              this == SPRING ? Meaning.IN_PROGRESS : Meaning.FAILURE;
          default -> Meaning.FAILURE;
        };
    int status =
        switch (this) {
          case HTTP_PARTICIPANT -> end == BROKEN_BODY ? NO_RESPONSE : end;
          case GRPC -> meaning == Meaning.FAILURE ? 500 : end == 409 ? 400 : end;
          case SPRING -> end == BROKEN_BODY ? 200 : end;
        };
    return new Report(status, meaning, this == SPRING && end / 100 != 2);
  }

  /**
   * Returns whether the starter's policy, which records only its last request, marks that one as
   * resent after a request with this end.
   */
  public static boolean isResentAfter(int first) {
    return first != NO_CONNECTION && first != 429;
  }

  /** Returns the end that the policy records after two requests. */
  public static int endOfResend(int first, int second) {
    return second == NO_CONNECTION && isResentAfter(first) ? NO_RESPONSE : second;
  }
}
