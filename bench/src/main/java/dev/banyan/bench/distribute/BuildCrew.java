package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.OciImage;
import dev.banyan.bench.harness.RandomFile;
import dev.banyan.overlay.engine.bulk.disk.StoredName;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** The embedded Banyan nodes of {@code bench distribute rebuilt}, which receive successive builds of an application. */
final class BuildCrew extends GroupCrew implements BuildGroup {
    private final RebuiltOptions.Method deliveryMethod;

    BuildCrew(RebuiltOptions.Method deliveryMethod, Testbed testbed) {
        super(Contestant.BANYAN, testbed);
        this.deliveryMethod = deliveryMethod;
    }

    @Override
    Map<String, Object> settings(int host) {
        Map<String, Object> settings = super.settings(host);
        settings.put("banyan.origin.proxy", "none");
        settings.put("banyan.bulk.patch", deliveryMethod.usesPatches() ? "auto" : "never");
        return settings;
    }

    @Override
    public RebuiltReport.Patch deliver(AppBuild build) {
        boolean preloads = deliveryMethod.preloads();
        return source().measure(
                        host -> preloads ? host.buildSource.preload(build) : host.buildSource.send(build),
                        TRANSFER_TIMEOUT)
                .value();
    }

    @Override
    public void verify(AppBuild build) {
        for (int host = 1; host < hosts.size(); host++) {
            if (deliveryMethod.preloads()) {
                Path cache = stateDirectory(host).resolve("content");
                Stream.of(build.image().manifest(), build.image().config(), build.layer())
                        .forEach(blob ->
                                RandomFile.requireIdentical(blob, cache.resolve(StoredName.of(OciImage.digest(blob)))));
            } else {
                RandomFile.requireIdentical(build.jar(), directory(host).resolve(AppBuild.JAR));
            }
        }
    }

    @Override
    public long crossSiteBytes(int host) {
        return hosts.get(host).call(target -> target.buildSource.crossSiteBytesReceived());
    }
}
