package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.files.fetch.origin.core.BodyExtent;
import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import dev.banyan.overlay.files.fetch.origin.core.Representation;
import dev.banyan.overlay.files.fetch.origin.core.ResponseHead;
import dev.banyan.overlay.files.fetch.origin.core.SharingRules;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends HTTP range requests for one version of a file. Sends them straight to the target of the last redirect, because
 * servers such as model hubs limit the request rate at the original URL. If the target fails, as when a signed URL
 * expires, requests the original URL again. If that no longer leads to the version, tries the target at which the
 * content was first found ({@link OriginContent#target}). Blocking; thread-safe.
 */
final class RangeRequests {
    private static final Logger LOG = LoggerFactory.getLogger(RangeRequests.class);

    /** Servers behind one name can have different validators for one file; another attempt may reach the expected one. */
    private static final int MATCH_ATTEMPTS = 3;

    /** @param bytes the length; empty for the rest of the content, in which case a 200 response is accepted too */
    private record Span(long offset, OptionalInt bytes) {}

    private final OriginContent content;
    private final Representation expected;
    private final SharingRules rules;
    private final Routes routes;
    private final Function<OriginRequest, RedirectChain> chainFactory;
    private volatile Optional<OriginContent.Target> lastRedirectTarget = Optional.empty();
    private volatile boolean sendsIfRange = true;
    private volatile boolean isLengthConfirmed;

    RangeRequests(
            OriginContent content,
            SharingRules rules,
            Routes routes,
            Function<OriginRequest, RedirectChain> chainFactory) {
        this.content = content;
        this.expected = content.representation();
        this.rules = rules;
        this.routes = routes;
        this.chainFactory = chainFactory;
    }

    OriginContent content() {
        return content;
    }

    /**
     * Opens a range, at a position within the content or segment. The caller closes it.
     *
     * @throws OriginException unless the origin sends this range of this version
     */
    InputStream open(long position, int bytes) throws OriginException {
        long offset =
                position + content.segment().map(OriginContent.Segment::offset).orElse(0L);
        long end = offset + bytes;
        MultiResponseBody.RangeRequester requester =
                from -> requestSpan(new Span(from, OptionalInt.of((int) (end - from))))
                        .orElseThrow(() ->
                                OriginException.permanent(content.request() + " did not return the requested range"));
        return new MultiResponseBody(requester.requestFrom(offset), offset, end, requester);
    }

    /** Opens the content from an offset to its end; see {@link OriginClient#open}. */
    InputStream openRest(long offset) throws OriginException {
        OriginResponse first = requestRest(offset);
        return first.head().isWhole() && offset == 0
                ? first.resumableBody()
                : new MultiResponseBody(first, offset, expected.length().orElseThrow(), this::requestRest);
    }

    private OriginResponse requestRest(long offset) throws OriginException {
        // Resuming needs the identity, which proves the version, and the length, which reveals a truncated response.
        boolean canResume =
                expected.identity().isPresent() && offset <= expected.length().orElse(0);
        for (int attempt = 0; attempt < MATCH_ATTEMPTS && canResume; attempt++) {
            Optional<OriginResponse> response = requestSpan(new Span(offset, OptionalInt.empty()));
            if (response.isPresent()) {
                return response.get();
            }
        }
        throw OriginException.changed(content.request().url());
    }

    /** Returns a response that has the first byte of the span; empty if the origin sends something else. */
    private Optional<OriginResponse> requestSpan(Span span) throws OriginException {
        Optional<OriginResponse> response = tryRedirectTarget(lastRedirectTarget, span);
        if (response.isPresent()) {
            return response;
        }
        OriginRequest request = content.request();
        try {
            response = sendAndCheckResponse(
                    new OriginContent.Target(request, routes.routeForClientUrl(request.url())), span);
        } catch (OriginException e) {
            if (e.isTimeout() || ResponseHead.isTransient(e.status())) {
                throw e;
            }
            return Optional.of(tryRedirectTarget(content.target(), span).orElseThrow(() -> e));
        }
        return response.isPresent() ? response : tryRedirectTarget(content.target(), span);
    }

    private Optional<OriginResponse> tryRedirectTarget(Optional<OriginContent.Target> target, Span span)
            throws OriginException {
        try {
            return target.isPresent() ? sendAndCheckResponse(target.get(), span) : Optional.empty();
        } catch (OriginException e) {
            if (e.isOutage()) {
                throw e;
            }
            LOG.debug("an earlier redirect of {} is no longer valid: {}", content.request(), e.getMessage());
            return Optional.empty();
        }
    }

    private Optional<OriginResponse> sendAndCheckResponse(OriginContent.Target target, Span span)
            throws OriginException {
        Map<String, String> headers = new TreeMap<>(
                span.bytes().isPresent()
                        ? SharingRules.rangeHeaders(
                                expected, span.offset(), span.bytes().getAsInt())
                        : SharingRules.resumeHeaders(expected, span.offset()));
        if (!sendsIfRange) {
            headers.remove("If-Range");
        }
        OriginResponse response = get(target, headers);
        ResponseHead head = response.head();
        boolean isPartial = head.status() == ResponseHead.PARTIAL_CONTENT;
        Representation found = rules.describe(content.request(), head);
        if (expected.isSameAs(found) && covers(head, span) && (!isPartial || confirmLength(response, found))) {
            lastRedirectTarget = response.redirectTargetOf(content.request());
            return Optional.of(response);
        }
        response.close();
        if (isPartial && !expected.isSameAs(found) && headers.containsKey("If-Range")) {
            // With If-Range, a 206 may omit the fields that identify the version (RFC 9110, 15.3.7). Retry without it.
            sendsIfRange = false;
            return sendAndCheckResponse(target, span);
        }
        if (isPartial || head.isWhole() || head.status() == ResponseHead.RANGE_NOT_SATISFIABLE) {
            return Optional.empty();
        }
        throw OriginException.unexpectedStatus(content.request().url(), head);
    }

    private OriginResponse get(OriginContent.Target target, Map<String, String> headers) throws OriginException {
        return chainFactory.apply(target.request()).follow("GET", headers, target.route());
    }

    private boolean covers(ResponseHead head, Span span) {
        if (head.isWhole()) {
            // A faulty server may send only the range with status 200. Only Content-Length reveals that.
            return span.bytes().isEmpty()
                    && (span.offset() == 0 || head.contentLength().isPresent());
        }
        return BodyExtent.of(head)
                .filter(part -> part.contains(span.offset())
                        && part.end() <= expected.length().orElse(0))
                .isPresent();
    }

    /**
     * Returns whether the extent of a 206 response can be trusted. A chunked 206 could hold the whole file, and a 206 without a total length could
     * belong to a longer file. One request for the last byte rules out both before wrong bytes are delivered. Closes {@code part} on an exception.
     */
    private boolean confirmLength(OriginResponse part, Representation found) throws OriginException {
        if (isLengthConfirmed
                || (part.contentLength().isPresent() && found.length().isPresent())) {
            return true;
        }
        OriginRequest request = content.request();
        long length = expected.length().orElseThrow();
        try (OriginResponse last = get(
                part.redirectTargetOf(request).orElseGet(() -> new OriginContent.Target(request, part.route())),
                Map.of("Range", "bytes=" + (length - 1) + "-"))) {
            if (ResponseHead.isTransient(last.status())) {
                throw OriginException.unexpectedStatus(request.url(), last.head());
            }
            Optional<BodyExtent> tail = BodyExtent.of(last.head())
                    .filter(extent -> extent.end() == length && !last.head().isWhole());
            if (tail.isEmpty()) {
                return false;
            }
            last.body().skipNBytes(length - tail.get().start());
            isLengthConfirmed = last.body().read() < 0;
            return isLengthConfirmed;
        } catch (IOException e) {
            part.close();
            throw e instanceof OriginException known ? known : OriginException.disconnected(request.url(), e);
        }
    }
}
