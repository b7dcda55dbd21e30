package dev.banyan.overlay.deploy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeploymentPlan;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.common.DeployedName;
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

/** Deploys uploaded versions, and finds the earlier versions that an upload need not repeat. Thread-safe; only a {@link Base} blocks. */
public final class UploadedDeployments {
    /** Limited, because each base is read completely while an upload lacks chunks. */
    private static final int BASES_MAX = 3;

    /** A version in the history, as the stream in which it is transferred. */
    @FunctionalInterface
    public interface Base {
        /** Empty unless this node has the version. The caller closes it. */
        Optional<SourceContent> open() throws IOException;
    }

    private final DeployContext context;

    UploadedDeployments(DeployContext context) {
        this.context = context;
    }

    /** As {@link Deployments#deploy}, for a view of {@link DeploymentService#api}. */
    public CompletionStage<DeploymentStatus> deploy(
            Deployments view, UploadedVersion version, String name, DeployOptions options) {
        return ((DeploymentsView) view).deploy(version, name, options);
    }

    /** As {@link Deployments#plan}, for a view of {@link DeploymentService#api}. */
    public CompletionStage<DeploymentPlan> plan(
            Deployments view, UploadedVersion version, String name, DeployOptions options) {
        return ((DeploymentsView) view).plan(version, name, options);
    }

    /**
     * The newest versions of a name that a client may know. The environments of a name share their versions on disk, so the history selects them.
     *
     * @param environments accepts the environments, where the default one is empty
     * @param selectors accepts the recorded selectors
     */
    public List<Base> versions(String name, Predicate<String> environments, Predicate<String> selectors) {
        Stream<Content> contents = context.trusted(name).entrySet().stream()
                .filter(ledger -> environments.test(ledger.getKey()))
                .flatMap(ledger -> ledger.getValue().generations().stream())
                .filter(generation -> selectors.test(generation.selector()))
                .sorted(Comparator.comparingLong(
                                (Generation generation) -> generation.intent().createdMillis())
                        .reversed())
                .map(generation -> generation.intent().desired());
        return bases(name, contents);
    }

    /** The newest images of a repository whose recorded selectors are accepted. */
    public List<Base> images(String repository, Predicate<String> selectors) {
        return bases(
                context.imageName(repository),
                context.images().trusted().of(repository).stream()
                        .filter(image -> selectors.test(image.selector()))
                        .map(PushedImage::content));
    }

    private List<Base> bases(String name, Stream<Content> contents) {
        return contents.map(DeployedName::idOf)
                .distinct()
                .limit(BASES_MAX)
                .<Base>map(id -> () -> {
                    Optional<DeployedName> versions = context.versionsOf(name);
                    return versions.isEmpty()
                            ? Optional.empty()
                            : versions.get().open(id, false).map(SentDirectory::content);
                })
                .toList();
    }
}
