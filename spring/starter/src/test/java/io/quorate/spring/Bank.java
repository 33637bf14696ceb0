package io.quorate.spring;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.remote.TxHeaders;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Positive;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.boot.webmvc.error.ErrorController;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.validation.annotation.Validated;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.server.ResponseStatusException;

/** A participant with the habits of ordinary applications, most of which answer errors with 200. */
@Configuration(proxyBeanMethods = false)
@EnableMethodSecurity
@EnableTransactionManagement(order = 0)
@Import({
  Bank.Charges.class,
  Bank.Ledger.class,
  Bank.Counter.class,
  Bank.Pages.class,
  Bank.Envelope.class
})
class Bank {
  static final String CIRCULAR = "spring.main.allow-circular-references=true";
  static final String TABLE = "create table charge (id text)";

  /** The fault is what goes wrong after the row has been written. */
  record Charge(String id, @Positive int cents, String fault) {}

  /** Jackson sets neither of the first two properties when it reads one, and changes the offset. */
  static class Receipt {
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public long number;

    private String secret = "?";
    public OffsetDateTime at = OffsetDateTime.parse("2026-01-01T10:00:00+08:00");

    public int getCheck() {
      return secret.length();
    }
  }

  static class Stamp {
    public String getNonce() {
      return UUID.randomUUID().toString();
    }
  }

  static class NoFunds extends Exception {
    private static final long serialVersionUID = 1;
  }

  @ResponseStatus(HttpStatus.CONFLICT)
  static class Frozen extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  @Validated
  @RefuseOn(NoFunds.class)
  static class Ledger {
    private final JdbcClient sql;
    private final Set<String> attempted = ConcurrentHashMap.newKeySet();

    Ledger(JdbcClient sql) {
      this.sql = sql;
    }

    Receipt write(Charge charge) throws NoFunds {
      sql.sql("insert into charge values (?)").param(charge.id()).update();
      switch (charge.fault()) {
        case "crash", "swallowed", "retried" -> throw new IllegalStateException(charge.fault());
        case "deadlock" -> {
          if (attempted.add(charge.id())) {
            throw new CannotAcquireLockException("deadlock");
          }
        }
        case "domain" -> throw new NoFunds();
        case "annotated" -> throw new Frozen();
        case "status" -> throw new ResponseStatusException(HttpStatus.CONFLICT, "closed");
        case "409", "401", "403", "429", "503" ->
            throw new UnsupportedOperationException(charge.fault());
        default -> {}
      }
      Receipt receipt = new Receipt();
      receipt.number = 4711;
      receipt.secret += charge.fault();
      return receipt;
    }

    @Branch(Phase.TRY)
    public Receipt book(@Valid Charge charge) throws NoFunds {
      return write(charge);
    }

    @Branch(Phase.TRY)
    public ResponseEntity<Void> decline() {
      return ResponseEntity.status(402).build();
    }
  }

  @RestController
  static class Charges {
    private final Ledger ledger;
    private final JdbcClient sql;

    @Autowired
    void circular(Charges self) {}

    Charges(Ledger ledger, JdbcClient sql) {
      this.ledger = ledger;
      this.sql = sql;
    }

    @PostMapping({"/charges", "/private/charges"})
    @Branch(Phase.TRY)
    @RefuseOn(NoFunds.class)
    @Transactional
    Receipt charge(@Valid @RequestBody Charge charge) throws NoFunds {
      return ledger.write(charge);
    }

    @PostMapping("/guarded")
    @PreAuthorize("isAuthenticated()")
    @Branch(Phase.TRY)
    void guarded(@RequestParam @Positive int count, @Valid @RequestBody Charge charge)
        throws NoFunds {
      ledger.write(charge);
    }

    @PostMapping("/stamps")
    @Branch(Phase.TRY)
    Stamp stamp() {
      return new Stamp();
    }

    @PostMapping("/refunds")
    @Branch(Phase.CANCEL)
    void refund(@Valid @RequestBody Charge charge) {
      sql.sql("delete from charge where id = ?").param(charge.id()).update();
    }
  }

  /** Leaves the annotation to a service. */
  @RestController
  static class Counter {
    private final Ledger ledger;

    Counter(@Lazy Ledger ledger) {
      this.ledger = ledger;
    }

    @PostMapping("/counter")
    Object book(@RequestBody Charge charge) {
      try {
        return ledger.book(charge);
      } catch (NoFunds | RuntimeException failed) {
        return Map.of("code", 500);
      }
    }

    @PostMapping("/later")
    Callable<String> later() {
      return () -> "later";
    }
  }

  /** Has no barrier, like another company's API. */
  @RestController
  static class Pages implements ErrorController {
    @RequestMapping({"/welcome", "/error", "/private/foreign"})
    String welcome() {
      return "welcome";
    }

    @RequestMapping("/moved")
    ResponseEntity<Void> moved() {
      return ResponseEntity.status(301).header("Location", "/welcome").build();
    }

    @PostMapping({"/token", "/echo"})
    String echo(@RequestHeader(name = TxHeaders.ID, defaultValue = "none") String id) {
      return id;
    }

    @PostMapping("/status/{code}")
    ResponseEntity<String> status(@PathVariable int code) {
      return ResponseEntity.status(code).body("plain");
    }

    @PostMapping("/exists")
    void exists() {
      throw new IllegalStateException("exists already");
    }
  }

  @RestControllerAdvice
  static class Envelope {
    @ExceptionHandler
    Map<String, Object> any(Exception failure) {
      return Map.of("code", 500);
    }

    @ExceptionHandler
    ResponseEntity<String> status(UnsupportedOperationException failure) {
      return ResponseEntity.status(Integer.parseInt(failure.getMessage())).body("mapped");
    }
  }

  @Bean
  @Order(0)
  SecurityFilterChain login(HttpSecurity http) {
    return http.securityMatcher("/private/**", "/login")
        .csrf(csrf -> csrf.disable())
        .authorizeHttpRequests(requests -> requests.anyRequest().authenticated())
        .formLogin(Customizer.withDefaults())
        .build();
  }

  @Bean
  FilterRegistrationBean<Filter> gate() {
    FilterRegistrationBean<Filter> gate =
        new FilterRegistrationBean<>((request, response, chain) -> {
          switch (String.valueOf(request.getParameter("gate"))) {
            case "envelope" -> {
              response.getWriter().write("{\"code\":401}");
              response.getWriter().close();
            }
            case "silent" -> {}
            case "throws" -> throw new IllegalStateException("gate");
            case "forward" -> request.getRequestDispatcher("/welcome").forward(request, response);
            case "409", "403" ->
                ((HttpServletResponse) response)
                    .sendError(Integer.parseInt(request.getParameter("gate")));
            default -> chain.doFilter(request, response);
          }
        });
    gate.setOrder(Ordered.HIGHEST_PRECEDENCE);
    return gate;
  }

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static Advisor retryingControllers() {
    MethodInterceptor advice =
        call -> {
          try {
            return ((ProxyMethodInvocation) call).invocableClone().proceed();
          } catch (CannotAcquireLockException deadlock) {
            return ((ProxyMethodInvocation) call).invocableClone().proceed();
          }
        };
    var advisor =
        new DefaultPointcutAdvisor(
            new AnnotationMatchingPointcut(RestController.class, Branch.class), advice);
    advisor.setOrder(1);
    return advisor;
  }

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static Advisor swallowingOutside() {
    var advisor = (DefaultPointcutAdvisor) swallowing();
    advisor.setPointcut(new AnnotationMatchingPointcut(Validated.class, Branch.class));
    advisor.setOrder(1);
    return advisor;
  }

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static Advisor swallowing() {
    MethodInterceptor advice =
        call -> {
          if (call.getArguments().length > 0
              && call.getArguments()[0] instanceof Charge charge
              && charge.fault().equals("stranger")) {
            throw new UnsupportedOperationException("401");
          }
          try {
            return ((ProxyMethodInvocation) call).invocableClone().proceed();
          } catch (IllegalStateException failed) {
            if ("retried".equals(failed.getMessage())) {
              call.getArguments()[0] = new Charge("again", 1, "");
              return ((ProxyMethodInvocation) call).invocableClone().proceed();
            }
            if (!"swallowed".equals(failed.getMessage())) {
              throw failed;
            }
            return null;
          }
        };
    return new DefaultPointcutAdvisor(
        AnnotationMatchingPointcut.forMethodAnnotation(Branch.class), advice);
  }
}
