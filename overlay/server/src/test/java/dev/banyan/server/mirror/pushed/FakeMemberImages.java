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
    public List<ServedImage> served(String repository) {
        return List.of();
    }

    @Override
    public Optional<String> awaitCurrent() {
        return Optional.empty();
    }

    @Override
    public Optional<InputStream> arriving(String digest, long position, boolean mayWait) {
        return Optional.empty();
    }

    @Override
    public boolean isExpected(String repository, String imageDigest) {
        return false;
    }

    @Override
    public boolean isStarting(String repository) {
        return false;
    }

    @Override
    public Runnable postpone(String repository) {
        return () -> {};
    }

    @Override
    public void findLayersWith(Function<String, CompletionStage<Set<String>>> layers) {}
}
