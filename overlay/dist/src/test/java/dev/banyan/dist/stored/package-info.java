/** This build on the files that each release has written. {@code src/test/fixtures/record} records them. */
package dev.banyan.dist.stored;
