package dev.banyan.overlay;

/** The topics of a group whose names match a pattern; see {@link Group#topics}. */
public interface TopicPattern<T> {
    /** Returns the pattern. */
    String pattern();
}
