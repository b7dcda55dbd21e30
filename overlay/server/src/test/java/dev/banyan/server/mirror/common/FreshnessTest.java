package dev.banyan.server.mirror.common;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.files.fetch.origin.core.ResponseHead;
import dev.banyan.overlay.net.url.HttpUrl;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FreshnessTest {
    private static final long NOW = Instant.parse("2026-03-03T10:00:00Z").toEpochMilli();

    private static ResponseHead response(int status, String lines) {
        Map<String, List<String>> fields = new TreeMap<>();
        for (String line : lines.split("; ", -1)) {
            String[] parts = line.split(": ", 2);
            fields.put(parts[0], List.of(parts[1]));
        }
        return new ResponseHead(HttpUrl.parse("https://origin.test/"), status, fields, Map.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            200 | ETag: 1                                                         | false | true
            200 | Cache-Control: max-age="61", must-revalidate                    | true  | true
            200 | Cache-Control: max-age=61, must-revalidate; Age: 1              | false | false
            200 | Cache-Control: max-age=soon, proxy-revalidate                   | false | false
            200 | Cache-Control: max-age=999, s-maxage=60                         | false | false
            200 | Cache-Control: max-age=99; Date: Tue, 03 Mar 2026 09:00:00 GMT  | false | true
            200 | Cache-Control: max-age=30, stale-if-error=31                    | false | true
            200 | Cache-Control: max-age=30, stale-if-error=30                    | false | false
            200 | Cache-Control: max-age=999, Private                             | false | false
            200 | Cache-Control: no-store                                         | false | false
            200 | Pragma: no-cache                                                | false | false
            200 | Vary: *                                                         | false | false
            200 | Expires: Tue, 03 Mar 2026 11:00:00 GMT                          | true  | true
            200 | Expires: 0                                                      | false | true
            301 | Location: /a                                                    | false | true
            302 | Location: /a                                                    | false | false
            302 | Cache-Control: max-age=99                                       | true  | true
            """)
    void theStrictestResponseOfAChainDecidesAfterAMinute(int status, String lines, boolean isFresh, boolean isUsable) {
        Freshness freshness =
                Freshness.of(List.of(response(status, lines), response(200, "Cache-Control: max-age=999")), NOW);

        assertThat(freshness.isFreshAt(NOW + 60_000)).isEqualTo(isFresh);
        assertThat(freshness.isUsableAt(NOW + 60_000)).isEqualTo(isUsable);
    }
}
