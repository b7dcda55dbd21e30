package dev.banyan.overlay.files.fetch.origin.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.net.url.HttpUrl;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CredentialsTest {
    private static final Instant EXPIRY = Instant.parse("2027-01-15T08:00:00Z");

    private static Optional<Instant> expiry(String query, String token) {
        return Credentials.expiry(new OriginRequest(
                HttpUrl.parse("https://host/file?" + query),
                Map.of("Authorization", "Bearer " + token),
                Optional.empty()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Expires=1800000000&Signature=s",
                "X-Amz-Date=20270115T070000Z&X-Amz-Expires=3600",
                "X-Goog-Expires=60&X-Goog-Date=20270115T075900Z",
                "sp=r&se=2027-01-15T08%3A00%3A00Z&sig=s"
            })
    void aSignedUrlStatesItsExpiry(String query) {
        assertThat(expiry(query, "opaque")).contains(EXPIRY);
    }

    @Test
    void aWebTokenCanExpireBeforeTheUrl() {
        assertThat(expiry("Expires=1900000000", "eyJhbGciOiJub25lIn0.eyJleHAiOjE4MDAwMDAwMDB9.x"))
                .contains(EXPIRY);
    }

    @Test
    void malformedValuesStateNoExpiry() {
        assertThat(expiry("se=soon&Expires=5&X-Amz-Date=1&X-Amz-Expires=1", "eyJa.b.c"))
                .isEmpty();
    }
}
