package dev.banyan.overlay.deploy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeploymentPlan;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.common.DeployedVersions;
import dev.banyan.overlay.deploy.common.UploadedVersion;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.files.release.scan.SentDirectory;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Deploys uploaded versions, and finds earlier versions whose chunks need not be uploaded again. Thread-safe; only {@link Base#open} blocks. */
public final class UploadedDeployments {
    /** The maximum number of {@link Base}s. Small, because the search for reusable chunks may read each base whole. */
    private static final int BASES_MAX = 3;

    /** An earlier version whose chunks an upload can reuse. It is read as the same byte stream that a transfer carries. */
    @FunctionalInterface
    public interface Base {
        /** Opens the version; empty unless this node has it. The caller closes the result. */
        Optional<SourceContent> open() throws IOException;
    }

    private final DeployContext context;

    UploadedDeployments(DeployContext context) {
        this.context = context;
    }

    /** As {@link Deployments#deploy}, for an upload. {@code view} must come from {@link DeploymentService#api}. */
    public CompletionStage<DeploymentStatus> deploy(
            Deployments view, UploadedVersion version, String name, DeployOptions options) {
        return ((DeploymentsView) view).deploy(version, name, options);
    }

    /** As {@link Deployments#plan}, for an upload. {@code view} must come from {@link DeploymentService#api}. */
    public CompletionStage<DeploymentPlan> plan(
            Deployments view, UploadedVersion version, String name, DeployOptions options) {
        return ((DeploymentsView) view).plan(version, name, options);
    }

    /**
     * Returns the newest versions of a deployment that a client may see. They are selected from its history, because
     * the versions on disk are shared by all of its environments, including those that the client may not see.
     *
     * @param isEnvironmentVisible tests whether the client may see an environment; the default environment is the empty string
     * @param isSelectorVisible tests whether the client may see a history entry that has this member selector
     */
    public List<Base> versions(
            String name, Predicate<String> isEnvironmentVisible, Predicate<String> isSelectorVisible) {
        Stream<Content> contents = context.trusted(name).entrySet().stream()
                .filter(ledger -> isEnvironmentVisible.test(ledger.getKey()))
                .flatMap(ledger -> ledger.getValue().generations().stream())
                .filter(generation -> isSelectorVisible.test(generation.selector()))
                .sorted(Comparator.comparingLong(
                                (Generation generation) -> generation.intent().createdMillis())
                        .reversed())
                .map(generation -> generation.intent().desired());
        return bases(name, contents);
    }

    /** Returns a repository's newest images among those whose member selector passes the predicate. */
    public List<Base> images(String repository, Predicate<String> isSelectorVisible) {
        return bases(
                context.storedImageName(repository),
                context.images().trusted().of(repository).stream()
                        .filter(image -> isSelectorVisible.test(image.selector()))
                        .map(PushedImage::content));
    }

    private List<Base> bases(String name, Stream<Content> contents) {
        return contents.map(DeployedVersions::idOf)
                .distinct()
                .limit(BASES_MAX)
                .<Base>map(id -> () -> {
                    Optional<DeployedVersions> versions = context.versionsOf(name);
                    return versions.isEmpty()
                            ? Optional.empty()
                            : versions.get().open(id, false).map(SentDirectory::content);
                })
                .toList();
    }
}
