package dev.banyan.server.access;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.stream.Stream;

/** A kind of action that a grant can allow. */
public enum Verb {
    /** Read the state of deployments, images and members. Every other verb includes it. */
    READ,
    /** Deploy, promote, resume and repair. Includes {@link #ROLLBACK}. */
    DEPLOY,
    /** Pause a rollout and roll back. */
    ROLLBACK,
    /** Remove deployments and images. */
    REMOVE,
    /** Push images. */
    PUSH,
    /** Send files. */
    SEND;

    /** Parses the result of {@link #toString}, ignoring case, or throws {@link IllegalArgumentException}. */
    public static Verb parse(String text) {
        return Stream.of(values())
                .filter(verb -> verb.name().equalsIgnoreCase(text.strip()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "unknown verb '" + text + "'; use read, deploy, rollback, remove, push or send"));
    }

    boolean includes(Verb other) {
        return this == other || other == READ || (this == DEPLOY && other == ROLLBACK);
    }

    /** Returns the name in lower case, as in options, files and JSON. */
    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
