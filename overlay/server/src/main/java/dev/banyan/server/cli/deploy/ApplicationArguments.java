package dev.banyan.server.cli.deploy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.server.mirror.pushed.PushedName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that set or remove the hooks and images of a version. */
final class ApplicationArguments {
    @Option(
            names = "--image",
            paramLabel = "REF",
            description =
                    "A pushed image that the version needs, such as shop:1.2; repeatable. Members receive it first, and it does not expire while a running or retained version needs it.")
    private List<String> images = List.of();

    @Option(
            names = "--no-images",
            description = "Deploy the version without images, instead of keeping those of the running one.")
    private boolean noImages;

    @Option(
            names = "--no-hooks",
            description = "Deploy the version without hooks, instead of keeping those of the running one.")
    private boolean noHooks;

    /** Sets the hooks and images; the command line overrides the project file. Throws {@link IllegalArgumentException} if invalid. */
    DeployOptions applyTo(DeployOptions given, Optional<ProjectFile> project) {
        if (noImages && !images.isEmpty()) {
            throw new IllegalArgumentException("--image and --no-images contradict each other; omit one");
        }
        DeployOptions optionsWithHooks = noHooks
                ? given.withHooks(Map.of())
                : project.flatMap(ProjectFile::hooks).map(given::withHooks).orElse(given);
        return noImages || !images.isEmpty()
                ? optionsWithHooks.withImages(normalized(images))
                : project.flatMap(ProjectFile::images)
                        .map(optionsWithHooks::withImages)
                        .orElse(optionsWithHooks);
    }

    /** Normalizes image names. Accepts the forms that {@code image push} and {@code docker pull} accept. */
    static List<String> normalized(List<String> names) {
        return names.stream()
                .map(name -> PushedName.parse(name.strip()).toString())
                .toList();
    }
}
