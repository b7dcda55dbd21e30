package dev.banyan.server.admin.request;

/** The body of {@code POST /v1/images/remove}. */
@RequestBody(usage = "send {\"image\": \"shop:1.2\"}, or {\"image\": \"shop\", \"allTags\": true}")
public record RemoveImageRequest(String image, boolean allTags) {}
