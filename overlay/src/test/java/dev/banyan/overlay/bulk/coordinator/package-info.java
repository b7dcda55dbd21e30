@NullMarked
package dev.banyan.overlay.bulk.coordinator;

import org.jspecify.annotations.NullMarked;
