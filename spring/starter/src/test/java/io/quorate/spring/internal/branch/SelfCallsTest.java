package io.quorate.spring.internal.branch;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Phase;
import io.quorate.spring.Branch;
import io.quorate.spring.internal.SetupException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.StaticListableBeanFactory;

/** A bean whose own calls would bypass the barrier does not start. */
final class SelfCallsTest {
  static class Payments {
    @Branch(Phase.TRY)
    void charge(String order) {}
  }

  static class Reference extends Payments {
    Consumer<String> step() {
      return this::charge;
    }
  }

  static class Lambda extends Payments {
    Consumer<String> step() {
      return order -> charge(order);
    }
  }

  static class Anonymous extends Payments {
    Runnable step() {
      return new Runnable() {
        @Override
        public void run() {
          charge("lamp");
        }
      };
    }
  }

  static class Outer extends Payments {
    class Inner {
      void run() {
        charge("lamp");
      }
    }
  }

  static class Overload extends Payments {
    void charge(String order, int times) {
      charge(order);
    }
  }

  static class HalfInjected extends Payments {
    HalfInjected self;

    List<Consumer<String>> steps() {
      return List.of(self::charge, this::charge);
    }
  }

  interface Payable<T> {
    void charge(T order);
  }

  abstract static class Template<T> implements Payable<T> {
    Consumer<T> step() {
      return this::charge;
    }
  }

  static class Generic extends Template<String> {
    @Override
    @Branch(Phase.TRY)
    public void charge(String order) {}
  }

  static class SelfInjected extends Payments {
    SelfInjected self;

    Consumer<String> step() {
      return self::charge;
    }
  }

  static class Provided extends Payments {
    Supplier<Provided> self;

    void pay() {
      self.get().charge("lamp");
    }
  }

  static class Factory extends Payments {
    Consumer<String> step(Factory injected) {
      return injected::charge;
    }
  }

  static class Overriding extends Payments {
    @Override
    void charge(String order) {
      super.charge(order);
    }
  }

  static class Composed extends Payments {
    @Branch(Phase.TRY)
    void chargeAll(String order) {
      Runnable later = () -> charge(order);
      later.run();
    }
  }

  static class Bridged implements Consumer<String> {
    @Override
    @Branch(Phase.TRY)
    public void accept(String order) {}
  }

  private static void inspect(Class<?> bean) throws ReflectiveOperationException {
    new BranchMethods(new StaticListableBeanFactory().getBeanProvider(BranchRunners.class))
        .postProcessBeforeInitialization(bean.getDeclaredConstructor().newInstance(), "bean");
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Reference.class,
        Lambda.class,
        Anonymous.class,
        Outer.class,
        Overload.class,
        HalfInjected.class
      })
  void a_call_that_misses_the_proxy_is_rejected(Class<?> bean) {
    assertThatThrownBy(() -> inspect(bean))
        .isInstanceOf(SetupException.class)
        .hasMessageStartingWith(bean.getName())
        .hasMessageContaining("calls its own @Branch method charge");
  }

  @Test
  void so_is_a_call_from_a_generic_superclass() {
    assertThatThrownBy(() -> inspect(Generic.class))
        .hasMessageStartingWith(Template.class.getName() + ".step calls its own @Branch method");
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Payments.class,
        SelfInjected.class,
        Provided.class,
        Factory.class,
        Overriding.class,
        Composed.class,
        Bridged.class
      })
  void a_call_through_the_proxy_or_within_a_branch_is_accepted(Class<?> bean) {
    assertThatCode(() -> inspect(bean)).doesNotThrowAnyException();
  }
}
