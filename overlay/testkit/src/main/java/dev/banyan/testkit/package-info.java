/**
 * A JUnit 5 extension for testing applications against real nodes in the test's JVM. Start with {@link dev.banyan.testkit.BanyanCluster}.
 */
@NullMarked
package dev.banyan.testkit;

import org.jspecify.annotations.NullMarked;
