/**
 * The JSON request bodies of the admin API, one record each, grouped by feature. The CLI writes them; the routes read them and
 * convert them to library options. That conversion throws {@link BadRequestException} for invalid values. {@link
 * RequestBody} defines the mapping to JSON. This package does not handle HTTP itself.
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.server.admin.request;
