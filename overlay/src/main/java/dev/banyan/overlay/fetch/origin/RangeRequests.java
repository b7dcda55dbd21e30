package dev.banyan.overlay.fetch.origin;

import dev.banyan.overlay.fetch.origin.core.OriginRequest;
import dev.banyan.overlay.fetch.origin.core.ResponseHead;
import dev.banyan.overlay.fetch.origin.core.SharingRules;
import java.io.InputStream;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests ranges of one version of some content. It reuses the target of a redirect until that fails, because hubs limit the rate of
 * requests and their signed URLs expire. Blocking; thread-safe.
 */
final class RangeRequests {
    private static final Logger LOG = LoggerFactory.getLogger(RangeRequests.class);

    /** @param request has only the headers that this server has already received */
    private record Target(OriginRequest request, Routes.Route route) {}

    private final OriginContent content;
    private final SharingRules rules;
    private final Routes routes;
    private final Function<OriginRequest, RedirectChain> chains;
    private volatile @Nullable Target redirect;

    RangeRequests(
            OriginContent content, SharingRules rules, Routes routes, Function<OriginRequest, RedirectChain> chains) {
        this.content = content;
        this.rules = rules;
        this.routes = routes;
        this.chains = chains;
    }

    OriginContent content() {
        return content;
    }

    /**
     * Opens a range, at a position within the content or segment. The caller closes it.
     *
     * @throws OriginException unless the response is exactly this range of this version
     */
    InputStream open(long position, int bytes) throws OriginException {
        long offset =
                position + content.segment().map(OriginContent.Segment::offset).orElse(0L);
        Target known = redirect;
        if (known != null) {
            try {
                return send(known, offset, bytes).resumableBody();
            } catch (OriginException e) {
                if (e.isOutage()) {
                    throw e;
                }
                LOG.debug("following the redirect of {} again: {}", content.request(), e.getMessage());
            }
        }
        OriginRequest request = content.request();
        OriginAnswer answer = send(new Target(request, routes.toRequested(request.url())), offset, bytes);
        ResponseHead head = answer.head();
        redirect = head.url().equals(request.url())
                ? null
                : new Target(new OriginRequest(head.url(), head.sent(), request.digest()), answer.route());
        return answer.resumableBody();
    }

    private OriginAnswer send(Target target, long offset, int bytes) throws OriginException {
        OriginAnswer answer = chains.apply(target.request())
                .follow("GET", SharingRules.rangeHeaders(content.representation(), offset, bytes), target.route());
        ResponseHead head = answer.head();
        boolean isPartial = head.status() == ResponseHead.PARTIAL_CONTENT;
        if (isPartial
                && head.firstByte().orElse(-1) == offset
                && head.contentLength().orElse(-1) == bytes
                && content.representation().isSameAs(rules.describe(content.request(), head))) {
            return answer;
        }
        answer.close();
        throw isPartial || head.isWhole()
                ? new OriginException(
                        OriginException.Kind.PERMANENT, content.request() + " did not return the requested range")
                : OriginException.refused(content.request().url(), head);
    }
}
