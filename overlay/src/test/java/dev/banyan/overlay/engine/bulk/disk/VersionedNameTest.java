package dev.banyan.overlay.engine.bulk.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VersionedNameTest {
    @ParameterizedTest
    @CsvSource({
        "app-1.2.jar, app-1.10.3-SNAPSHOT.jar",
        "app-1.0.0-rc1.war, app-1.0.0.war",
        "app_v9, app_v10.1",
        "d-2026-12-30T1101.tgz, d-2026-12-31T0900.tgz",
        "build41.tgz, build42.tgz",
        "w-1.0-4-g3f2a91c.tgz, w-1.0-5-gabcdeff.tgz",
        "app-41.tar.gz, app-42.tar.gz",
        "app-3fa9c21.tgz, app-b07e1d4.tgz",
        "site-2026-01-31, site-2026-02-01",
        "app-1.2-20260131.120000-7.jar, app-1.3-4-g3fa9c21-dirty.jar",
        "/1.2/tool-1.2-linux-amd64, /1.3/tool-1.3-linux-amd64"
    })
    void relatesVersions(String one, String other) {
        assertThat(VersionedName.family(one)).isEqualTo(VersionedName.family(other));
    }

    @ParameterizedTest
    @CsvSource({
        "model-00001-of-00004.bin, model-00002-of-00004.bin",
        "part-1.csv, part-2.csv",
        "app-1.2.jar, app-1.2-sources.jar",
        "tool-1.2-amd64, tool-1.2-arm64",
        "app-1.2, app-1.2.versions",
        "shop-1.2.jar, blog-1.2.jar"
    })
    void separatesOtherFiles(String one, String other) {
        assertThat(VersionedName.family(one)).isNotEqualTo(VersionedName.family(other));
    }
}
