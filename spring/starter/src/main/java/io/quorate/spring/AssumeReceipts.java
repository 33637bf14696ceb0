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
 * Lets the guarded and external steps of a test with {@link AutoConfigureSagas} call mocks, which
 * issue no receipts; see {@link TestSagas#openAssumingReceipts}.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Import(TestSagasConfiguration.WithMocks.class)
public @interface AssumeReceipts {}
