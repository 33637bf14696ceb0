package io.quorate.spring.internal.branch;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.remote.MalformedHeaderException;
import io.quorate.core.tx.remote.TxHeaders;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/** Adds the receipt that a barrier issues during a request to the response. */
record ReceiptHeader(Attempt attempt) implements AsyncListener {
  private static final String ATTRIBUTE = ReceiptHeader.class.getName();

  /** Returns the reference in a request's headers, as the object that receipts are issued for. */
  static BranchRef ref(HttpServletRequest request) throws MalformedHeaderException {
    return request.getAttribute(ATTRIBUTE) instanceof ReceiptHeader open
        ? open.attempt.ref()
        : TxHeaders.parse(name -> Collections.list(request.getHeaders(name)));
  }

  /** Returns the verdict to report for a handler, whose barriers may contradict its own. */
  static Verdict confirm(HttpServletRequest request, Verdict claim) {
    return request.getAttribute(ATTRIBUTE) instanceof ReceiptHeader open
        ? open.attempt.confirm(claim)
        : claim;
  }

  /** Begins to collect receipts; returns {@code null} if that has begun, or there is no step. */
  static @Nullable ReceiptHeader open(HttpServletRequest request, HttpServletResponse response) {
    if (!BranchRoutes.isFromStep(request) || request.getAttribute(ATTRIBUTE) != null) {
      return null;
    }
    BranchRef ref;
    try {
      ref = ref(request);
    } catch (MalformedHeaderException reportedByTheBranch) {
      return null;
    }
    var header = new ReceiptHeader(Attempt.ofServer(ref));
    // Not every container can remove a header, so a withdrawn receipt is overwritten.
    header.attempt.onReceipt(receipt ->
        response.setHeader(
            TxHeaders.RECEIPT, receipt.map(each -> each.format(ref)).orElse("none")));
    request.setAttribute(ATTRIBUTE, header);
    return header;
  }

  /** Stops collecting when the request is complete. */
  void closeAfter(HttpServletRequest request) {
    if (request.isAsyncStarted()) {
      request.getAsyncContext().addListener(this);
    } else {
      attempt.close();
    }
  }

  @Override
  public void onComplete(AsyncEvent event) {
    attempt.close();
  }

  @Override
  public void onStartAsync(AsyncEvent event) {
    event.getAsyncContext().addListener(this);
  }

  @Override
  public void onTimeout(AsyncEvent event) {}

  @Override
  public void onError(AsyncEvent event) {}
}
