package dev.banyan.server.admin.request;

/** The body with which a browser exchanges a login code for a console session. */
@RequestBody(usage = "send {\"code\": \"...\"} with the part after # in the URL that 'banyan console' prints")
public record ConsoleLoginRequest(String code) {}
