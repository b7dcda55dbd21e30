@NullMarked
package dev.banyan.overlay.engine.bulk.plan;

import org.jspecify.annotations.NullMarked;
