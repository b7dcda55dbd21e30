package dev.banyan.overlay.deploy.core;

import dev.banyan.overlay.base.digest.FieldWriter;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The hooks and images that belong to a version. They are part of the deployment's signed record. The component names
 * are also the names of JSON fields on disk.
 *
 * @param hooks programs with their arguments, by their keys in the project file
 * @param images in the order in which the operator has named them
 */
public record Application(SortedMap<String, List<String>> hooks, List<Image> images) {
    public static final Application NONE = new Application(new TreeMap<>(), List.of());

    /** The key in {@link #hooks} of the program whose output is added to the report of a failure. */
    public static final String FAILURE_OUTPUT = "failure-output";

    /** The compressed size of a digest and its separators. */
    private static final int DIGEST_BYTES = 40;

    /**
     * A pushed image.
     *
     * @param digest of the manifest or index, as {@code sha256:HEX}
     */
    public record Image(String repository, String digest) {
        public static Image of(PushedImage pushed) {
            return new Image(AuxiliaryImages.mainRepositoryOf(pushed.repository()), pushed.digest());
        }

        @Override
        public String toString() {
            return repository + "@" + digest;
        }
    }

    public Application {
        hooks = Collections.unmodifiableSortedMap(new TreeMap<>(hooks));
        images = List.copyOf(images);
    }

    public static String hookKey(Follower.Program program) {
        return program == Follower.Program.HOOK ? "activate" : program.key();
    }

    public boolean definesHook(Follower.Program program) {
        return hooks.containsKey(hookKey(program));
    }

    /** Writes the form that is signed, and from which version IDs are derived. It must never change. */
    public FieldWriter write(FieldWriter out) {
        return out.list(
                        List.copyOf(hooks.entrySet()),
                        (fields, hook) -> fields.text(hook.getKey())
                                .list(
                                        hook.getValue(),
                                        (words, word) -> words.bytes(word.getBytes(StandardCharsets.UTF_8))))
                .list(images, (fields, image) -> fields.text(image.repository()).text(image.digest()));
    }

    /** Estimates the size of these applications in a compressed record, where repeated text takes almost no space. */
    static int estimateRecordBytes(Collection<Application> all) {
        Stream<String> texts = all.stream()
                .flatMap(one -> Stream.concat(
                        one.hooks.values().stream().flatMap(List::stream),
                        one.images.stream().map(Image::repository)));
        long digests =
                all.stream().flatMap(one -> one.images.stream()).distinct().count();
        return (int) digests * DIGEST_BYTES
                + texts.distinct()
                        .mapToInt(text -> text.getBytes(StandardCharsets.UTF_8).length)
                        .sum();
    }
}
