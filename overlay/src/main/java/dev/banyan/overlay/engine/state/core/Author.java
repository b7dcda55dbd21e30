package dev.banyan.overlay.engine.state.core;

/** The signer of state entries: the name of the member that owns them, and the certificate chain with which it signed them. */
public record Author(String owner, Value certificates) {}
