@NullMarked
package dev.banyan.overlay.engine.bulk.coordinator;

import org.jspecify.annotations.NullMarked;
