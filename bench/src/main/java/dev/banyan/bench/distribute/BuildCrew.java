package dev.banyan.bench.distribute;

import dev.banyan.bench.live.Part;
import dev.banyan.bench.live.PartFleet;
import dev.banyan.bench.live.PartProcess;
import dev.banyan.bench.live.Reading;
import dev.banyan.bench.live.Wire;
import dev.banyan.overlay.engine.bulk.disk.StoredName;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Nodes with state directories, which receive successive builds. */
final class BuildCrew extends GroupCrew implements BuildGroup {
    private final RebuiltOptions.Method method;

    BuildCrew(RebuiltOptions.Method method, BenchHosts network, PartFleet fleet) {
        super(Contestant.BANYAN, Shape.BEST, network, fleet);
        this.method = method;
    }

    @Override
    Class<? extends Part> part() {
        return BuildPart.class;
    }

    @Override
    Map<String, Object> settings(int host) {
        Map<String, Object> settings = super.settings(host);
        settings.put("banyan.origin.proxy", "none");
        settings.put("banyan.bulk.patch", method.patches() ? "auto" : "never");
        return settings;
    }

    @Override
    public RebuiltReport.Patch deliver(AppBuild build) {
        Reading answer = method.preloads()
                ? source().await(
                                "image",
                                Map.of(
                                        "paths",
                                        build.image().stream()
                                                .map(Path::toString)
                                                .toList()),
                                TRANSFER_TIME)
                : source().await("file", Map.of("path", build.jar().toString()), TRANSFER_TIME);
        return Wire.as(answer.details(), RebuiltReport.Patch.class);
    }

    @Override
    public void verify(AppBuild build) {
        for (int host = 1; host < hosts.size(); host++) {
            if (method.preloads()) {
                Path cache = state(host).resolve("content");
                build.image().forEach(blob -> check(blob, cache.resolve(StoredName.of(AppBuild.digest(blob)))));
            } else {
                check(build.jar(), directory(host).resolve(AppBuild.JAR));
            }
        }
    }

    @Override
    public List<Long> crossSiteBytes() {
        Map<String, Long> bySite = new LinkedHashMap<>();
        for (int host = 0; host < hosts.size(); host++) {
            PartProcess node = hosts.get(host);
            network.site(host)
                    .ifPresent(site -> bySite.merge(
                            site,
                            node.await("cross-site", Wire.object(), PATIENCE)
                                    .details()
                                    .path("bytes")
                                    .asLong(),
                            Long::sum));
        }
        return List.copyOf(bySite.values());
    }
}
