package io.quorate.spring.internal.branch;

import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.core.PriorityOrdered;
import org.springframework.web.util.WebUtils;

/**
 * Adds the receipt to a response, and applies the check of {@link BranchExchange} after all other
 * filters have had it.
 */
record BranchFilter(BranchRoutes routes) implements Filter {
  /**
   * Registers the filter ahead of all others, even an application's filter with the highest
   * precedence. That is safe because it reads only the request's headers.
   */
  static final class Registration extends FilterRegistrationBean<BranchFilter>
      implements PriorityOrdered {
    Registration(BranchRoutes routes) {
      super(new BranchFilter(routes));
      setOrder(HIGHEST_PRECEDENCE);
      // Include forwards. The container completes the response after a forward, so checking it at
      // the end of the original dispatch would be too late.
      setDispatcherTypes(
          DispatcherType.REQUEST,
          DispatcherType.FORWARD,
          DispatcherType.ASYNC,
          DispatcherType.ERROR);
    }
  }

  @Override
  public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    if (!(request instanceof HttpServletRequest http) || !routes.mayConcern(http)) {
      chain.doFilter(request, response);
      return;
    }
    ReceiptHeader receipts = ReceiptHeader.open(http, (HttpServletResponse) response);
    if (receipts == null) {
      check(http, response, chain);
      return;
    }
    Runnable leave = receipts.attempt().enter();
    try {
      check(http, response, chain);
    } finally {
      leave.run();
      receipts.closeAfter(http);
    }
  }

  private void check(HttpServletRequest request, ServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    BranchExchange exchange = BranchExchange.of(request, routes);
    exchange.isErrorPage |=
        request.getDispatcherType() == DispatcherType.ERROR
            && ((HttpServletResponse) response).getStatus() >= 400;
    // A forward or an asynchronous dispatch reuses the wrapper of the original dispatch.
    HeldResponse earlier = WebUtils.getNativeResponse(response, HeldResponse.class);
    HeldResponse held =
        earlier != null
            ? earlier
            : new HeldResponse(
                (HttpServletResponse) response,
                status -> exchange.needsCheck(status) && !request.isAsyncStarted());
    try {
      chain.doFilter(request, earlier == null ? held : response);
    } finally {
      // Caches the route now, because a later error dispatch has a different path.
      exchange.route();
    }
    if (held.isFinal()) {
      return;
    }
    if (request.isAsyncStarted() || held.getResponse().isCommitted()) {
      held.release();
    } else {
      exchange.finish(held);
    }
  }
}
