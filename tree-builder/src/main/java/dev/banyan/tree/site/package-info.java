/**
 * The root's rules for sites: which members should move so that only one tree link leads into each site, and how
 * to infer sites from round-trip times if no member has a site label. The classes take a snapshot of the tree and
 * measured times, and return the messages that the root must send. Timers and links do not belong in this package.
 *
 * <h2>Glossary</h2> See also {@link dev.banyan.tree.protocol}.
 * <dl>
 *   <dt>Region <dd>The sites with a common path prefix, such as {@code eu} for {@code eu/zone-a}.
 *   <dt>Long link, short link <dd>A tree link is long if its round-trip time is at least 5 ms, and otherwise short.
 *   <dt>Part, top member <dd>A part is a connected piece of the tree that lies in one site or, while sites are
 *   inferred, that has no long link. Its top member is the one closest to the root.
 *   <dt>Landmark <dd>A member that represents one inferred site. Other members measure their round-trip times to the landmark.
 * </dl>
 */
@NullMarked
package dev.banyan.tree.site;

import org.jspecify.annotations.NullMarked;
