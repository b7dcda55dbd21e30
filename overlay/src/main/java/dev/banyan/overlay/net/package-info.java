/** Authenticated connections between nodes. This package knows neither groups nor the data that connections carry. */
@NullMarked
package dev.banyan.overlay.net;

import org.jspecify.annotations.NullMarked;
