package dev.banyan.bench.distribute;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.BenchHosts;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.Installation;
import dev.banyan.bench.harness.JsonTrees;
import dev.banyan.bench.harness.Loopback;
import dev.banyan.bench.harness.OciImage;
import dev.banyan.bench.harness.RandomFile;
import dev.banyan.bench.harness.Shell;
import dev.banyan.overlay.Savings;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Standalone nodes that receive images from the command {@code banyan image push}, and serve them on their mirror ports. */
final class PushGroup implements BuildGroup {
    private static final String REPOSITORY = "app";
    private static final String TAG = "latest";
    private static final Pattern CROSS_SITE_BYTES =
            Pattern.compile("(?m)^banyan_transfer_cross_site_bytes_total\\{.*direction=\"received\".*} (\\S+)$");

    private final BenchHosts hosts;
    private final int recipientCount;
    private final Path pulledFile;
    private final List<Integer> mirrorPorts;
    private final StandaloneGroup nodes;

    PushGroup(boolean usePatches, int recipientCount, BenchHosts hosts, Harness harness) {
        this.hosts = hosts;
        this.recipientCount = recipientCount;
        pulledFile = harness.scratch().resolve("pulled");
        // On loopback and within a site, hosts share an address, so their ports must differ.
        List<Integer> ports = Stream.generate(Loopback::freePort)
                .distinct()
                .limit(recipientCount + 2L)
                .toList();
        mirrorPorts = ports.subList(2, ports.size());
        nodes = new StandaloneGroup(
                Collections.nCopies(recipientCount + 1, Installation.current()),
                hosts,
                harness,
                new StandaloneGroup.Ports(ports.get(0), ports.get(1), 0),
                host -> settings(host, usePatches));
    }

    private Map<String, Object> settings(int host, boolean usePatches) {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("banyan.bulk.patch", usePatches ? "auto" : "never");
        hosts.site(host).ifPresent(site -> settings.put("banyan.labels.site", site));
        if (host > 0) {
            settings.put("banyan.deploy.from", List.of(StandaloneGroup.nodeName(0)));
            settings.put("banyan.mirror.port", mirrorPorts.get(host - 1));
        }
        return settings;
    }

    @Override
    public RebuiltReport.Patch deliver(AppBuild build) {
        JsonNode report =
                nodes.runOnSource("image", "push", build.image().layout().toString(), "--tag", REPOSITORY + ":" + TAG);
        if (!report.has("savings")) {
            throw new BenchException("the push reported no savings: " + report);
        }
        long patchBytes = 0;
        for (JsonNode transfer : nodes.admin(0).getJson("/v1/transfers").path("transfers")) {
            if (transfer.path("fileName").asText().startsWith(BuildSource.PATCH_PREFIX)) {
                patchBytes += transfer.path("fileBytes").asLong();
            }
        }
        return new RebuiltReport.Patch(patchBytes, JsonTrees.as(report.path("savings"), Savings.class));
    }

    /** Pulls the image from each recipient's mirror, as a container runtime does, and compares it with the build. */
    @Override
    public void verify(AppBuild build) {
        for (int host = 1; host <= recipientCount; host++) {
            pull(host, "manifests/" + TAG, build.image().manifest());
            for (Path blob : List.of(build.image().config(), build.layer())) {
                pull(host, "blobs/" + OciImage.digest(blob), blob);
            }
        }
    }

    private void pull(int host, String path, Path original) {
        String url = "http://127.0.0.1:" + mirrorPorts.get(host - 1) + "/v2/" + REPOSITORY + "/" + path;
        Shell.run(hosts.runner(host), "curl", "-q", "-sS", "--noproxy", "*", "--fail", "--output", pulledFile, url);
        RandomFile.requireIdentical(original, pulledFile);
    }

    @Override
    public long crossSiteBytes(int host) {
        Matcher metric = CROSS_SITE_BYTES.matcher(nodes.admin(host).sendForText("/metrics", null));
        if (!metric.find()) {
            throw new BenchException("the node has no metric for the bytes from other sites");
        }
        return (long) Double.parseDouble(metric.group(1));
    }
}
