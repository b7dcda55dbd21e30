/** The shared JSON mapper, and checksummed JSON files. */
@NullMarked
package dev.banyan.overlay.base.json;

import org.jspecify.annotations.NullMarked;
