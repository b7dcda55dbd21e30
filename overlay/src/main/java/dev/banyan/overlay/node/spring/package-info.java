/**
 * Prevents Banyan's dependencies from triggering auto-configurations in a Spring Boot application. Only Spring Boot
 * loads this package. Banyan's beans are in the {@code spring-boot-starter} module.
 */
@NullMarked
package dev.banyan.overlay.node.spring;

import org.jspecify.annotations.NullMarked;
