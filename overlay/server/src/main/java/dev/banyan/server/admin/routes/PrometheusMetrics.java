package dev.banyan.server.admin.routes;

import dev.banyan.overlay.status.NodeMetrics;
import dev.banyan.overlay.status.NodeStatus;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;

/** A node's status and its process as Prometheus reads them. */
final class PrometheusMetrics {
    /** Of what {@link #of} returns. */
    static final ContentType CONTENT_TYPE = ContentTypes.parse(PrometheusTextFormatWriter.CONTENT_TYPE);

    private PrometheusMetrics() {}

    /** All of it. */
    static byte[] of(NodeStatus status) {
        MetricFamilies all = new MetricFamilies();
        NodeMetrics.of(status).forEach(all::add);
        ProcessMetrics.addTo(all);
        return all.text();
    }
}
