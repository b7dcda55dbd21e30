@NullMarked
package dev.banyan.overlay.engine.bulk.transfer;

import org.jspecify.annotations.NullMarked;
