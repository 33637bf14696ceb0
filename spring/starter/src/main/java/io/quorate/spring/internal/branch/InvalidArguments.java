package io.quorate.spring.internal.branch;

import java.io.IOException;
import java.time.DateTimeException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.context.MessageSourceResolvable;
import org.springframework.core.MethodParameter;
import org.springframework.http.converter.HttpMessageNotReadableException;
import org.springframework.validation.BindException;
import org.springframework.validation.Errors;
import org.springframework.validation.FieldError;
import org.springframework.web.bind.MissingServletRequestParameterException;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.support.WebDataBinderFactory;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.context.request.ServletWebRequest;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.method.annotation.HandlerMethodValidationException;
import org.springframework.web.method.annotation.MethodArgumentTypeMismatchException;
import org.springframework.web.method.support.HandlerMethodArgumentResolverComposite;
import org.springframework.web.method.support.HandlerMethodReturnValueHandlerComposite;
import org.springframework.web.method.support.ModelAndViewContainer;
import org.springframework.web.multipart.support.MissingServletRequestPartException;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;
import org.springframework.web.servlet.mvc.method.annotation.ServletInvocableHandlerMethod;
import org.springframework.web.servlet.mvc.method.annotation.ServletRequestDataBinderFactory;

/**
 * Passes a request to the barrier even though argument binding has failed. A try must be refused
 * durably, a duplicate must get its stored result, and the cancel of a refused try must succeed.
 *
 * <p>The call goes through the controller's proxy, so that method security still decides first. The
 * method itself never runs.
 *
 * <p>Method security sees {@code null} for an argument that could not be read. If the annotation is
 * on a service instead of the controller's method, a try with an invalid body never reaches the
 * barrier, and is sent again.
 */
final class InvalidArguments {
  private InvalidArguments() {}

  /** Returns what is wrong with the request, or {@code null} if sending it again could succeed. */
  static @Nullable String describe(Exception thrown) {
    return switch (thrown) {
      case BindException invalid -> describe(invalid.getAllErrors());
      case HandlerMethodValidationException invalid -> describe(invalid.getAllErrors());
      case MethodArgumentTypeMismatchException mismatch ->
          isMalformed(mismatch.getMostSpecificCause())
              ? mismatch.getName() + " has the wrong type"
              : null;
      case MissingServletRequestParameterException missing ->
          missing.getParameterName() + " is missing";
      case MissingServletRequestPartException missing ->
          missing.getRequestPartName() + " is missing";
      case HttpMessageNotReadableException unreadable ->
          isTransportFailure(unreadable.getMostSpecificCause()) ? null : unreadable.getMessage();
      default -> null;
    };
  }

  private static String describe(List<? extends MessageSourceResolvable> errors) {
    return errors.stream()
        .map(error ->
            (error instanceof FieldError field ? field.getField() + " " : "")
                + error.getDefaultMessage())
        .sorted()
        .collect(Collectors.joining(", "));
  }

  /**
   * Returns whether a conversion failed because of the value itself. A converter can also fail for
   * a transient reason, such as a timeout when it loads an entity.
   */
  private static boolean isMalformed(Throwable cause) {
    return cause instanceof IllegalArgumentException || cause instanceof DateTimeException;
  }

  private static boolean isTransportFailure(Throwable cause) {
    return cause instanceof IOException && !cause.getClass().getName().startsWith("com.fasterxml.");
  }

  /** Calls the handler with the arguments that can be bound, and writes its result. */
  static void dispatch(
      RequestMappingHandlerAdapter adapter,
      HandlerMethod handler,
      ServletWebRequest request,
      Exception thrown)
      throws Exception {
    var resolvers =
        new HandlerMethodArgumentResolverComposite() {
          @Override
          public @Nullable Object resolveArgument(
              MethodParameter parameter,
              @Nullable ModelAndViewContainer model,
              NativeWebRequest from,
              @Nullable WebDataBinderFactory binders)
              throws Exception {
            try {
              return super.resolveArgument(parameter, model, from, binders);
            } catch (Exception unbound) {
              if (describe(unbound) == null
                  && !parameter.hasParameterAnnotation(RequestBody.class)
                  && !Errors.class.isAssignableFrom(parameter.getParameterType())) {
                // Propagate other failures, because this resolver may be the one that
                // authenticates the caller.
                throw unbound;
              }
              return substitute(parameter.getParameterType(), thrown);
            }
          }
        };
    var method = new ServletInvocableHandlerMethod(handler);
    method.setHandlerMethodArgumentResolvers(
        resolvers.addResolvers(adapter.getArgumentResolvers()));
    method.setHandlerMethodReturnValueHandlers(
        new HandlerMethodReturnValueHandlerComposite()
            .addHandlers(adapter.getReturnValueHandlers()));
    method.setDataBinderFactory(
        new ServletRequestDataBinderFactory(null, adapter.getWebBindingInitializer()));
    method.invokeAndHandle(request, new ModelAndViewContainer());
  }

  /**
   * Returns a stand-in for an argument that cannot be bound: the object that failed validation, or
   * else the type's default value. The request body cannot be read again, but a method security
   * rule may refer to that object.
   */
  private static @Nullable Object substitute(Class<?> type, Exception thrown) {
    if (thrown instanceof BindException invalid && type.isInstance(invalid.getTarget())) {
      return invalid.getTarget();
    }
    return java.lang.reflect.Array.get(java.lang.reflect.Array.newInstance(type, 1), 0);
  }
}
