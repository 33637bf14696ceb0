package io.quorate.spring;

import io.quorate.saga.TestSagas;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Import;

/**
 * Runs a test context's sagas on {@link TestSagas}: the production engine with an in-memory log of
 * its own and a clock that the test advances. The context gets the beans {@link TestSagas}, {@link
 * Sagas}, {@link SagaTester} and, if {@code quorate-testkit} is present, {@link SagaCrashPoints}.
 * The other coordinators keep the real log.
 *
 * <p>Add it to a {@code SpringBootTest} or to any slice. With {@code SpringJUnitConfig} and only
 * the class that defines the sagas, a test needs neither a database nor a web server. A whole
 * application with HTTP clients must set {@code quorate.receipts}, as in production; a slice has no
 * adapted clients, and need not.
 *
 * <p>In a transaction, {@link Sagas#cancel} records its decision and returns immediately. The
 * compensations and {@code onEnd} run after the commit or rollback. In a {@code Transactional} test
 * they start immediately, so that it can check them, and {@code cancel} waits up to 5 s for them.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Import(TestSagasConfiguration.class)
public @interface AutoConfigureSagas {}
