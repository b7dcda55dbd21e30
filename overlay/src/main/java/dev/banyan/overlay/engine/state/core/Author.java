package dev.banyan.overlay.engine.state.core;

/** An owner, and a certificate chain with which it has signed entries. */
public record Author(String owner, Value certificates) {}
