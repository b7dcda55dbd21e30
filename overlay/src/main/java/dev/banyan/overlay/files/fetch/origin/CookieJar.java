package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.net.url.HttpUrl;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.hc.client5.http.cookie.BasicCookieStore;
import org.apache.hc.client5.http.cookie.Cookie;
import org.apache.hc.client5.http.cookie.CookieOrigin;
import org.apache.hc.client5.http.cookie.CookieSpec;
import org.apache.hc.client5.http.cookie.MalformedCookieException;
import org.apache.hc.client5.http.impl.cookie.RFC6265LaxSpec;
import org.apache.hc.core5.http.message.BasicHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The cookies of one redirect chain (RFC 6265). Not thread-safe. */
final class CookieJar {
    private static final Logger LOG = LoggerFactory.getLogger(CookieJar.class);

    /** The limit for all domains together. RFC 6265, section 6.1, asks a client to store this many per domain. */
    private static final int COOKIES_MAX = 50;

    private static final int LINE_CHARS_MAX = 4096;

    private final BasicCookieStore cookies = new BasicCookieStore();

    /** Loaded only when a server sets a cookie. */
    private static final class SpecHolder {
        static final CookieSpec SPEC = new RFC6265LaxSpec();
    }

    void store(HttpUrl url, List<String> setCookieValues) {
        for (String line : setCookieValues) {
            if (line.length() > LINE_CHARS_MAX || cookies.getCookies().size() >= COOKIES_MAX) {
                continue;
            }
            try {
                for (Cookie cookie : SpecHolder.SPEC.parse(new BasicHeader("Set-Cookie", line), origin(url))) {
                    SpecHolder.SPEC.validate(cookie, origin(url));
                    cookies.addCookie(cookie);
                }
            } catch (MalformedCookieException e) {
                // Do not log the exception, because it quotes the cookie.
                LOG.debug("ignoring an invalid cookie of {}", url);
            }
        }
    }

    Optional<String> cookieHeaderFor(HttpUrl url) {
        String line = cookies.getCookies().stream()
                .filter(cookie -> !cookie.isExpired(Instant.now()) && SpecHolder.SPEC.match(cookie, origin(url)))
                .map(cookie -> cookie.getName() + "=" + cookie.getValue())
                .collect(Collectors.joining("; "));
        return line.isEmpty() ? Optional.empty() : Optional.of(line);
    }

    private static CookieOrigin origin(HttpUrl url) {
        return new CookieOrigin(url.bareHost(), url.port(), url.path(), url.isSecure());
    }
}
