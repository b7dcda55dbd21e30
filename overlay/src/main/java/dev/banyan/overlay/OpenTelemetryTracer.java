package dev.banyan.overlay;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Traces transfers with the application's OpenTelemetry instance: {@code node.trace(new
 * OpenTelemetryTracer(openTelemetry))}. Requires {@code io.opentelemetry:opentelemetry-api}.
 *
 * <p>Each member records one span, from the announcement of a transfer until it has the file or fails. The span's
 * parent is the span of the member that forwarded the announcement.
 */
public final class OpenTelemetryTracer implements TransferTracer {
    private static final String TRACEPARENT = "traceparent";
    private static final AttributeKey<String> NODE = AttributeKey.stringKey("banyan.node");
    private static final AttributeKey<String> GROUP = AttributeKey.stringKey("banyan.group");
    private static final AttributeKey<String> TRANSFER = AttributeKey.stringKey("banyan.transfer");
    private static final AttributeKey<String> SOURCE = AttributeKey.stringKey("banyan.source");
    private static final AttributeKey<String> OUTCOME = AttributeKey.stringKey("banyan.outcome");
    private static final AttributeKey<String> FILE_NAME = AttributeKey.stringKey("file.name");
    private static final AttributeKey<Long> FILE_BYTES = AttributeKey.longKey("file.size");
    private static final AttributeKey<Long> BYTES_RECEIVED = AttributeKey.longKey("banyan.bytes.received");
    private static final AttributeKey<Long> BYTES_DUPLICATE = AttributeKey.longKey("banyan.bytes.duplicate");
    private static final AttributeKey<Long> BYTES_RESUMED = AttributeKey.longKey("banyan.bytes.resumed");
    private static final AttributeKey<Long> BYTES_SENT = AttributeKey.longKey("banyan.bytes.sent");
    private static final AttributeKey<Long> BYTES_PER_SECOND = AttributeKey.longKey("banyan.bytes_per_second");
    private static final AttributeKey<Double> LONGEST_STALL = AttributeKey.doubleKey("banyan.longest_stall_seconds");
    private static final AttributeKey<Long> CHUNKS_REJECTED = AttributeKey.longKey("banyan.chunks.rejected");
    private static final AttributeKey<Long> CHUNKS_REQUESTED = AttributeKey.longKey("banyan.chunks.requested");
    private static final AttributeKey<Long> CHUNKS_LATE = AttributeKey.longKey("banyan.chunks.late");
    private static final AttributeKey<Long> UPSTREAM_CHANGES = AttributeKey.longKey("banyan.upstream_changes");
    private static final AttributeKey<Long> RECEIVERS = AttributeKey.longKey("banyan.receivers");
    private static final AttributeKey<Long> RECEIVERS_MISSING = AttributeKey.longKey("banyan.receivers.missing");

    private static final double NANOS_PER_SECOND = 1e9;

    private static final TextMapGetter<String> TRACEPARENT_GETTER = new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // Earlier OpenTelemetry versions require this method.
        public Iterable<String> keys(String traceparent) {
            return List.of(TRACEPARENT);
        }

        @Override
        public @Nullable String get(@Nullable String traceparent, String key) {
            return key.equals(TRACEPARENT) ? traceparent : null;
        }
    };

    private final Tracer tracer;

    /** Creates a tracer that records its spans with this instance. */
    public OpenTelemetryTracer(OpenTelemetry openTelemetry) {
        this.tracer = openTelemetry.getTracer("dev.banyan.overlay");
    }

    @Override
    public Caller caller() {
        Context captured = Context.current();
        return new Caller() {
            @Override
            public <T> T call(Supplier<T> task) {
                return captured.wrapSupplier(task).get();
            }
        };
    }

    @Override
    public Part begin(Beginning beginning, Optional<String> parentTraceparent) {
        boolean isSource = parentTraceparent.isEmpty();
        Context parent = parentTraceparent
                .map(context ->
                        W3CTraceContextPropagator.getInstance().extract(Context.root(), context, TRACEPARENT_GETTER))
                .orElseGet(Context::current);
        SpanBuilder span = tracer.spanBuilder(isSource ? "banyan send" : "banyan receive")
                .setParent(parent)
                .setSpanKind(isSource ? SpanKind.PRODUCER : SpanKind.CONSUMER)
                .setAttribute(NODE, beginning.node())
                .setAttribute(GROUP, beginning.group())
                .setAttribute(TRANSFER, beginning.transfer())
                .setAttribute(SOURCE, beginning.source())
                .setAttribute(FILE_NAME, beginning.fileName());
        return new SpanPart(span.startSpan());
    }

    private static final class SpanPart implements Part {
        private final Span span;
        private final long startedNanos = System.nanoTime();

        SpanPart(Span span) {
            this.span = span;
        }

        @Override
        public Optional<String> context() {
            Map<String, String> fields = new HashMap<>();
            W3CTraceContextPropagator.getInstance().inject(Context.root().with(span), fields, (to, key, value) -> {
                if (to != null) {
                    to.put(key, value);
                }
            });
            return Optional.ofNullable(fields.get(TRACEPARENT));
        }

        @Override
        public void receives() {
            span.addEvent("first bytes");
        }

        @Override
        public void repairs(Repairs soFar) {
            span.addEvent(
                    "repair",
                    Attributes.of(
                            CHUNKS_REQUESTED,
                            soFar.requestedChunks(),
                            CHUNKS_LATE,
                            soFar.lateChunks(),
                            UPSTREAM_CHANGES,
                            soFar.upstreamChanges()));
        }

        @Override
        public void end(TransferStatus result, Repairs repairs) {
            double seconds = (System.nanoTime() - startedNanos) / NANOS_PER_SECOND;
            long transferredBytes = result.receivers().isPresent() ? result.bytesSent() : result.bytesReceived();
            span.setAttribute(FILE_BYTES, result.fileBytes())
                    .setAttribute(BYTES_RECEIVED, result.bytesReceived())
                    .setAttribute(BYTES_DUPLICATE, result.duplicateBytes())
                    .setAttribute(BYTES_RESUMED, result.resumedBytes())
                    .setAttribute(BYTES_SENT, result.bytesSent())
                    .setAttribute(BYTES_PER_SECOND, Math.round(transferredBytes / seconds))
                    .setAttribute(LONGEST_STALL, result.longestStall().toNanos() / NANOS_PER_SECOND)
                    .setAttribute(CHUNKS_REJECTED, result.rejectedChunks())
                    .setAttribute(CHUNKS_REQUESTED, repairs.requestedChunks())
                    .setAttribute(CHUNKS_LATE, repairs.lateChunks())
                    .setAttribute(UPSTREAM_CHANGES, repairs.upstreamChanges());
            result.receivers()
                    .ifPresent(receivers -> span.setAttribute(RECEIVERS, (long) receivers.members())
                            .setAttribute(RECEIVERS_MISSING, (long) receivers.members() - receivers.verified()));
            String outcome = result.outcome().map(Enum::name).orElse("INTERRUPTED");
            span.setAttribute(OUTCOME, outcome.toLowerCase(Locale.ROOT));
            if (!outcome.equals("COMPLETE") && !outcome.equals("NOBODY")) {
                span.setStatus(StatusCode.ERROR, result.detail());
            }
            span.end();
        }
    }
}
