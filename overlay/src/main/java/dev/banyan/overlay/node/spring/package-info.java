/** Keeps the library's dependencies from changing a Spring Boot application. Only Spring Boot loads this package; the beans are in the starter. */
@NullMarked
package dev.banyan.overlay.node.spring;

import org.jspecify.annotations.NullMarked;
