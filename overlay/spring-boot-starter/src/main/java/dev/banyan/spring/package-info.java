/**
 * Spring Boot auto-configuration: turns {@code banyan.*} properties into a running node, with a health indicator and
 * metrics. One jar serves Spring Boot 3.5 and 4, so classes that exist in only one of them, or only with Actuator or
 * Micrometer, must be used only in configurations that are conditional on those classes.
 */
@NullMarked
package dev.banyan.spring;

import org.jspecify.annotations.NullMarked;
