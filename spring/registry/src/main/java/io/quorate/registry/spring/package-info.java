/**
 * The registry in applications with Spring Boot. {@link
 * io.quorate.registry.spring.RegistryAutoConfiguration} connects it by the properties {@code
 * quorate.registry}, registers the web server, and shows other services to Spring Cloud.
 */
@NullMarked
package io.quorate.registry.spring;

import org.jspecify.annotations.NullMarked;
