package dev.banyan.overlay.files.fetch.origin.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.files.fetch.origin.OriginSettings;
import dev.banyan.overlay.net.url.HttpUrl;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SharingRulesTest {
    private static final SharingRules RULES = OriginSettings.defaults().http().sharing();
    private static final String URL = "https://host/app.tar";
    private static final String TAG = "ETag: \"1\"";
    private static final String MODIFIED = "Last-Modified: Tue, 03 Mar 2026 10:00:00 GMT";
    private static final String LATER = "Date: Tue, 03 Mar 2026 10:00:01 GMT";

    private static ResponseHead response(String url, Map<String, String> sent, String... lines) {
        Map<String, List<String>> headers = new TreeMap<>(Map.of("Content-Length", List.of("7")));
        for (String line : lines) {
            String[] parts = line.split(": ", 2);
            headers.computeIfAbsent(parts[0], name -> new ArrayList<>()).add(parts[1]);
        }
        return new ResponseHead(HttpUrl.parse(url), 200, headers, sent);
    }

    private static Representation describe(String url, String target, Map<String, String> sent, String... lines) {
        return RULES.describe(
                new OriginRequest(HttpUrl.parse(url), sent, Optional.empty()), response(target, sent, lines));
    }

    private static Optional<String> key(String url, String... lines) {
        return describe(url, url, Map.of(), lines).cacheKey();
    }

    private static String keyFor(String token, String... lines) {
        return describe(URL, URL, Map.of("Authorization", token), lines)
                .cacheKey()
                .orElseThrow();
    }

    private static String keyBehind(String target, String... lines) {
        return describe(URL, target, Map.of(), lines).cacheKey().orElseThrow();
    }

    @Test
    void aPlainUrlHasTheKeyThatEarlierReleasesCompute() {
        assertThat(key("HTTPS://me:secret@Host/a%20b#part", TAG, "Vary: Accept-Encoding, Origin"))
                .contains("https://host/a%20b 7 etag \"1\"");
        assertThat(key(URL, MODIFIED, LATER)).contains(URL + " 7 modified Tue, 03 Mar 2026 10:00:00 GMT");
    }

    @Test
    void theQuerySelectsContentButDoesNotAppearInTheKey() {
        assertThat(key(URL + "?private_token=secret", TAG).orElseThrow()).doesNotContain("secret");
        assertThat(key(URL + "?policy=terms", TAG)).isNotEqualTo(key(URL + "?policy=privacy", TAG));
        assertThat(key(URL + "?v=1&sig=a", TAG)).isNotEqualTo(key(URL + "?v=2&sig=a", TAG));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "X-Amz-Date=1&X-Amz-Signature=s",
                "AWSAccessKeyId=a&Expires=1&Signature=s&x-amz-security-token=t",
                "X-Goog-Expires=1&X-Goog-Signature=s",
                "GoogleAccessId=a&Expires=1&Signature=s",
                "sv=1&sr=b&sp=r&st=1&se=2&skoid=o&sig=s",
                "Policy=p&Signature=s&Key-Pair-Id=k",
                "q-sign-algorithm=sha1&q-ak=a&q-key-time=1&q-signature=s"
            })
    void signedUrlsOfOneObjectShareAKey(String signature) {
        assertThat(key(URL + "?" + signature, TAG)).isEqualTo(key(URL, TAG));
    }

    @Test
    void anotherEntityTagIsOtherContentEvenIfItIsWeak() {
        assertThat(key(URL, "ETag: W/\"1\"", MODIFIED, LATER))
                .isPresent()
                .isNotEqualTo(key(URL, "ETag: W/\"2\"", MODIFIED, LATER));
        assertThat(keyBehind("https://cdn/a", TAG, MODIFIED, LATER))
                .isNotEqualTo(keyBehind("https://cdn/a", "ETag: \"2\"", MODIFIED, LATER));
    }

    @Test
    void aValidatorHoldsOnlyForTheResourceThatARedirectLeadsTo() {
        assertThat(List.of("https://cdn/1", "https://cdn/2", "https://other/1", "https://cdn/1?v=2", URL).stream()
                        .map(target -> keyBehind(target, TAG)))
                .doesNotHaveDuplicates();
        assertThat(keyBehind("https://cdn/1?sig=a", TAG)).isEqualTo(keyBehind("https://cdn/1?sig=b", TAG));
    }

    @Test
    void thePublicServersOfARedirectorShareAKeyIfPathDateAndValidatorAgree() {
        String first = keyBehind("https://one/a", TAG, MODIFIED, LATER);

        assertThat(first)
                .isEqualTo(keyBehind("https://two/a", TAG, MODIFIED, LATER))
                .isNotEqualTo(keyBehind("https://two/b", TAG, MODIFIED, LATER))
                .isNotEqualTo(keyBehind("http://two/a", TAG, MODIFIED, LATER))
                .isNotEqualTo(keyBehind("https://two/a?sig=s", TAG, MODIFIED, LATER))
                .isNotEqualTo(keyBehind("https://two/a", TAG, MODIFIED.replace("10:", "09:"), LATER));
        Map<String, String> token = Map.of("Authorization", "Bearer x");
        assertThat(describe(URL, "https://one/a", token, TAG, MODIFIED, LATER))
                .isNotEqualTo(describe(URL, "https://two/a", token, TAG, MODIFIED, LATER));
    }

    @Test
    void aContentHashHoldsOnEveryServerOfACdn() {
        String hash = "ETag: \"" + "ab".repeat(16) + "-12\"";
        assertThat(keyBehind("https://eu.cdn/1?unknown=a", hash))
                .isEqualTo(keyBehind("https://us.cdn/1?unknown=b", hash));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ETag: W/"1"                                  | Vary: Origin                        | neither a strong ETag
            Last-Modified: Tue, 03 Mar 2026 10:00:00 GMT | Date: Tue, 03 Mar 2026 10:00:00 GMT | neither a strong ETag
            Last-Modified: Tue, 03 Mar 2026 10:00:00 GMT | Vary: Origin                        | neither a strong ETag
            Last-Modified: Thu, 01 Jan 1970 00:00:01 GMT | Date: Tue, 03 Mar 2026 10:00:00 GMT | neither a strong ETag
            Last-Modified: yesterday                     | Date: Tue, 03 Mar 2026 10:00:00 GMT | neither a strong ETag
            ETag: "1"                                    | Cache-Control: max-age=1, Private   | private
            ETag: "1"                                    | cache-control: no-store             | no-store
            ETag: "1"                                    | Vary: Accept, *                     | Vary: *
            ETag: "1"                                    | Transfer-Encoding: chunked          | length
            """)
    void contentThatIsNotProvablyTheSameIsNotShared(String one, String other, String reason) {
        Representation content = describe(URL, URL, Map.of(), one, other);
        assertThat(content.cacheKey()).isEmpty();
        assertThat(content.restriction()).get().asString().contains(reason);
    }

    @Test
    void clientsShareOnlyTheVariantThatTheirHeadersSelect() {
        assertThat(keyFor("one", TAG)).isEqualTo(keyFor("two", TAG));
        String[] varying = {TAG, "Vary: Origin", "Vary: accept, AUTHORIZATION"};
        assertThat(keyFor("secret", varying))
                .isEqualTo(keyFor("secret", varying))
                .isNotEqualTo(keyFor("two", varying))
                .doesNotContain("secret");
    }

    @Test
    void aDateDoesNotProveThatTwoUsersGetTheSameContent() {
        assertThat(keyFor("one", MODIFIED, LATER)).isNotEqualTo(keyFor("two", MODIFIED, LATER));
        assertThat(key(URL + "?sig=one", MODIFIED, LATER)).isNotEqualTo(key(URL + "?sig=two", MODIFIED, LATER));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Tue Mar  3 10:00:00 2026", "Tuesday, 03-Mar-26 10:00:00 GMT"})
    void obsoleteDateFormatsAreValidators(String date) {
        assertThat(ResponseHead.parseDate(date)).contains(Instant.parse("2026-03-03T10:00:00Z"));
        assertThat(key(URL, "Last-Modified: " + date, LATER)).isPresent();
    }

    @Test
    void onlyTheDefaultMarkingOfAPrivateObjectStoreAllowsSharing() {
        String store = "X-Goog-Generation: 1";
        String marking = "Cache-Control: private, max-age=0";

        assertThat(key(URL + "?X-Goog-Signature=a", TAG, store, marking))
                .contains(keyFor("Bearer b", TAG, store, marking));
        assertThat(key(URL, TAG, marking)).isEmpty();
        assertThat(key(URL, MODIFIED, LATER, store, marking)).isEmpty();
        assertThat(key(URL, TAG, store, "Cache-Control: private")).isEmpty();
        assertThat(key(URL, TAG, store, marking + ", no-store")).isEmpty();
    }

    @Test
    void noKeyHoldsTheHashOfAPassword() {
        Map<String, String> login = Map.of("Authorization", "Basic bWU6cHc=");
        assertThat(describe(URL, URL, login, TAG).cacheKey()).isEqualTo(key(URL, TAG));
        assertThat(describe(URL, URL, login, TAG, "Vary: Authorization").cacheKey())
                .isEmpty();
        assertThat(describe(URL, URL, login, MODIFIED, LATER).cacheKey()).isEmpty();
        assertThat(key(URL + "?user=me&password=pw", TAG)).isEmpty();
    }

    @Test
    void aDigestIsTheKeyWhateverTheOriginSays() {
        OriginRequest request = new OriginRequest(HttpUrl.parse(URL), Map.of(), Optional.of("sha256:00"));
        assertThat(RULES.describe(request, response(URL, Map.of(), "Cache-Control: private"))
                        .cacheKey())
                .contains("sha256:00");
    }

    @Test
    void onlyContentWithAStrongValidatorCanBeResumed() {
        Representation weak = describe(URL, URL, Map.of(), "ETag: W/\"1\"");
        Representation shared = describe(URL, URL, Map.of(), TAG);
        Representation personal = describe(URL, URL, Map.of(), TAG, "Cache-Control: private");
        assertThat(weak.isSameAs(weak)).isFalse();
        assertThat(personal.isSameAs(personal)).isTrue();
        assertThat(shared.isSameAs(personal)).isFalse();
        assertThat(SharingRules.resumeHeaders(shared, 5)).isEqualTo(Map.of("Range", "bytes=5-", "If-Range", "\"1\""));
    }

    @Test
    void keysOfEarlierReleasesLoseTheirQuery() {
        String current = key(URL + "?token=secret", TAG).orElseThrow();
        assertThat(RULES.upgradeKey(URL + "?token=secret 7 etag \"1\"")).isEqualTo(current);
        assertThat(RULES.upgradeKey(current)).isEqualTo(current);
        assertThat(RULES.upgradeKey(URL + "?token=" + "secret".repeat(99) + " 00ff"))
                .doesNotContain("secret");
        assertThat(RULES.upgradeKey("sha256:00")).isEqualTo("sha256:00");
    }

    @Test
    void retryAfterIsSecondsOrADateOfTheOriginsClock() {
        assertThat(response(URL, Map.of(), "Retry-After: 8").retryAfter(Instant.EPOCH))
                .contains(Duration.ofSeconds(8));
        assertThat(response(URL, Map.of(), LATER, "Retry-After: Tue, 03 Mar 2026 10:00:21 GMT")
                        .retryAfter(Instant.EPOCH))
                .contains(Duration.ofSeconds(20));
        assertThat(response(URL, Map.of(), "Retry-After: soon").retryAfter(Instant.EPOCH))
                .isEmpty();
    }
}
