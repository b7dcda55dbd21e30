/** Authenticated connections between nodes. It knows neither groups nor the data that connections carry. */
@NullMarked
package dev.banyan.overlay.net;

import org.jspecify.annotations.NullMarked;
