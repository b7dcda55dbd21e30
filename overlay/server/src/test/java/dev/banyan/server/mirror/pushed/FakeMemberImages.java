package dev.banyan.server.mirror.pushed;

import dev.banyan.overlay.deploy.image.MemberImages;
import dev.banyan.overlay.deploy.image.ServedImage;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A member that is up to date, has no pushed images and downloads none. */
public class FakeMemberImages implements MemberImages {
    @Override
    public List<ServedImage> servedImages(String repository) {
        return List.of();
    }

    @Override
    public Optional<String> awaitCurrent() {
        return Optional.empty();
    }

    @Override
    public Optional<InputStream> openArrivingBlob(String digest, long position, boolean mayWait) {
        return Optional.empty();
    }

    @Override
    public boolean isExpected(String repository, String imageDigest) {
        return false;
    }

    @Override
    public boolean isDownloadStarting(String repository) {
        return false;
    }

    @Override
    public Runnable postponeDownloads(String repository) {
        return () -> {};
    }

    @Override
    public void setLayerFinder(Function<String, CompletionStage<Set<String>>> layers) {}
}
