/**
 * Durable topics: the stores, their repair, stored acknowledgements, and subscriptions that combine stored and live messages.
 *
 * <p>Flows in: live streams, and the table of storing nodes. Flows out: streams without holes, for the topic package to decode. Must not be here: codecs of
 * applications, and recipients. Unless a class says otherwise, it runs on {@link StoreHost#loop}.
 */
@NullMarked
package dev.banyan.overlay.topic.store;

import org.jspecify.annotations.NullMarked;
