package io.quorate.spring.internal.client;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Finds adapted HTTP clients in the bean definitions, without creating any bean. This covers the
 * clients that do not exist yet at start-up: those of lazy beans, and those whose builder comes
 * from an {@code ObjectProvider}.
 */
final class DeclaredClients {
  private final ConfigurableListableBeanFactory beans;

  /** The types of the beans that are clients, or that stand for a group of them. */
  private final List<String> clientTypes = new ArrayList<>();

  /** The types that a bean injects to build a client. */
  private final List<String> builderTypes = new ArrayList<>();

  DeclaredClients(ConfigurableListableBeanFactory beans, Predicate<ClientKind> isEnabled) {
    this.beans = beans;
    if (isEnabled.test(ClientKind.REST_CLIENT)) {
      builderTypes.add(ClientBeans.REST_CLIENT_BUILDER);
    }
    if (isEnabled.test(ClientKind.WEB_CLIENT)) {
      builderTypes.add(ClientBeans.WEB_CLIENT_BUILDER);
    }
    if (!builderTypes.isEmpty()) {
      clientTypes.add("org.springframework.web.service.registry.HttpServiceProxyRegistry");
    }
    if (isEnabled.test(ClientKind.REST_TEMPLATE)) {
      clientTypes.add(ClientBeans.REST_TEMPLATE);
      builderTypes.add(ClientBeans.TEMPLATES_OF_BOOT_3 + ".RestTemplateBuilder");
      builderTypes.add(ClientBeans.TEMPLATES_OF_BOOT_4 + ".RestTemplateBuilder");
    }
    if (isEnabled.test(ClientKind.FEIGN)) {
      clientTypes.add("org.springframework.cloud.openfeign.FeignClientSpecification");
      builderTypes.add("feign.Capability");
    }
  }

  /** Returns the name of a bean that is a client or builds one. */
  Optional<String> find() {
    return Stream.of(beans.getBeanDefinitionNames()).filter(this::hasClient).findFirst();
  }

  private boolean hasClient(String name) {
    try {
      Class<?> type = beans.getType(name, /* allowFactoryBeanInit= */ false);
      for (; type != null; type = type.getSuperclass()) {
        if (clientTypes.contains(type.getName()) || members(type).anyMatch(this::injectsBuilder)) {
          return true;
        }
      }
      return beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
          && Stream.ofNullable(definition.getResolvedFactoryMethod())
              .anyMatch(this::injectsBuilder);
    } catch (LinkageError | TypeNotPresentException absentLibrary) {
      return false;
    }
  }

  /** Returns the members of a class through which Spring could inject a dependency. */
  private static Stream<Member> members(Class<?> type) {
    return Stream.concat(
        Stream.of(type.getDeclaredConstructors()),
        Stream.concat(Stream.of(type.getDeclaredFields()), Stream.of(type.getDeclaredMethods()))
            .filter(member -> member.getAnnotations().length > 0));
  }

  /** Spring's own beans do not count, because they inject builders that they may never use. */
  private boolean injectsBuilder(Member member) {
    if (member.getDeclaringClass().getName().startsWith("org.springframework.")) {
      return false;
    }
    return member instanceof Field field
        ? isBuilder(field, field.getGenericType())
        : Stream.of(((Executable) member).getParameters())
            .anyMatch(parameter -> isBuilder(parameter, parameter.getParameterizedType()));
  }

  /** The name of a generic type includes its arguments, such as that of an ObjectProvider. */
  private boolean isBuilder(AnnotatedElement point, Type type) {
    Qualifier qualifier = point.getAnnotation(Qualifier.class);
    return (qualifier != null && qualifier.value().equals(ClientBeans.INTERCEPTOR))
        || builderTypes.stream().anyMatch(type.getTypeName()::contains);
  }
}
