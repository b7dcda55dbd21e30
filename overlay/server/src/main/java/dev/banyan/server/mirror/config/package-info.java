/** The parsed and validated settings of {@code banyan.mirror}. Depends on no other mirror package. */
@org.jspecify.annotations.NullMarked
package dev.banyan.server.mirror.config;
