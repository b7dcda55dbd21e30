package dev.banyan.server.admin.routes;

import dev.banyan.overlay.group.status.NodeMetrics;
import dev.banyan.overlay.group.status.NodeStatus;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;

/** Renders the metrics of a node and its process in the Prometheus text format. */
final class PrometheusMetrics {
    /** The content type of the result of {@link #of}. */
    static final ContentType CONTENT_TYPE = ContentTypes.parse(PrometheusTextFormatWriter.CONTENT_TYPE);

    private PrometheusMetrics() {}

    static byte[] of(NodeStatus status) {
        MetricFamilies all = new MetricFamilies();
        NodeMetrics.of(status).forEach(all::add);
        ProcessMetrics.addTo(all);
        return all.text();
    }
}
