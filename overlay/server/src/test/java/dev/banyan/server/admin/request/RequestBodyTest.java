package dev.banyan.server.admin.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.SendOptions;
import dev.banyan.server.admin.request.DownloadBodies.FetchRequest;
import dev.banyan.server.admin.request.DownloadBodies.PreloadRequest;
import dev.banyan.server.admin.request.QueryBodies.QueryRequest;
import dev.banyan.server.admin.request.TransferBodies.ReleaseRollbackRequest;
import dev.banyan.server.admin.request.TransferBodies.SendRequest;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestBodyTest {
    private static byte[] json(String fields) {
        return ("{" + fields.replace('\'', '"') + "}").getBytes(StandardCharsets.UTF_8);
    }

    private static <T extends Record> T read(Class<T> type, String fields) {
        return RequestReader.read(json(fields), type);
    }

    @Test
    void everyRequestWithRecipientsTakesASelector() {
        String targets = "'to': ['a', 'role=web'], 'where': 'stage!=live'";
        assertThat(List.of(
                        read(SendRequest.class, "'file': '/app', " + targets)
                                .options()
                                .receivers(),
                        read(ReleaseRollbackRequest.class, targets).options().receivers(),
                        read(PreloadRequest.class, "'url': 'http://127.0.0.1/f', " + targets)
                                .sendOptions()
                                .receivers(),
                        read(QueryRequest.class, "'question': '', " + targets).to()))
                .containsOnly(Selector.parse("stage!=live").restrict(List.of("a", "role=web")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"''", "null", "[]", "'stage'"})
    void aSelectorThatIsEmptyOrMalformedDoesNotMeanAll(String where) {
        assertThatThrownBy(() ->
                        read(ReleaseRollbackRequest.class, "'where': " + where).options())
                .isInstanceOf(BadRequestException.class)
                .hasMessageContaining("'where'");
    }

    private static void assertWritten(Record request, String fields) {
        assertThat(RequestWriter.write(request)).isEqualTo(new String(json(fields), StandardCharsets.UTF_8));
        assertThat(read(request.getClass(), fields)).isEqualTo(request);
    }

    @Test
    void unusedFieldsThatEarlierReleasesRejectAreOmitted() {
        URI uri = URI.create("http://127.0.0.1/f");
        assertWritten(SendRequest.of(Path.of("/app"), Optional.empty(), SendOptions.defaults()), "'file':'/app'");
        assertWritten(FetchRequest.of(uri, FetchOptions.defaults(), 0), "'url':'" + uri + "','position':0");
        assertWritten(PreloadRequest.of(uri, FetchOptions.defaults(), List.of(), 2), "'url':'" + uri + "','to':2");
        assertWritten(DeploymentRollbackRequest.of(false, Optional.empty(), Optional.empty(), Optional.empty()), "");
        assertWritten(
                DeployRequest.of(Path.of("/app"), "shop", DeployOptions.defaults(), false),
                "'supersede':false,'shared':[],'message':'','file':'/app','name':'shop','dryRun':false");
    }

    @Test
    void everyDeploymentOptionHasItsReleasedField() {
        DeployOptions options = DeployOptions.defaults()
                .withSelector(Selector.parse("a=b"))
                .withCanary(1)
                .withBatchPercent(2)
                .withInterval(Duration.ofMillis(3))
                .withManualPromotion(true)
                .withBySite(false)
                .withMinHealthy(Duration.ofMillis(4))
                .withHealthTimeout(Duration.ofMillis(5))
                .withMaxFailures(6)
                .withRollbackOnFailure(false)
                .withMinReachable(7)
                .withShared(List.of("s"))
                .withMessage("m")
                .withUnshared(List.of("u"))
                .withBake(Duration.ofMillis(8))
                .withDirectory(new DirectoryOptions(List.of("e"), List.of("i"), true, 9));
        DeployRequest request = DeployRequest.of(Path.of("/app"), "shop", options, true);

        assertWritten(
                request,
                "'where':'a=b','canary':1,'batchPercent':2,'intervalMillis':3,'manualPromotion':true,'bySite':false,"
                        + "'minHealthyMillis':4,'healthTimeoutMillis':5,'bakeMillis':8,'maxFailures':6,'pauseOnFailure':true,"
                        + "'minReachablePercent':7,'supersede':false,'shared':['s'],'message':'m','unshared':['u'],"
                        + "'file':'/app','name':'shop','exclude':['e'],'include':['i'],'owners':true,"
                        + "'keepVersions':9,'dryRun':true");
        assertThat(request.options()).usingRecursiveComparison().isEqualTo(options);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'canary': '1'", "'canary': 1.5", "'bySite': null", "'shared': [1]", "'rollout': {}"})
    void anInvalidFieldIsNamedTogetherWithTheUsage(String field) {
        assertThatThrownBy(() -> read(PromoteRequest.class, "'from': 'test', " + field))
                .isInstanceOf(BadRequestException.class)
                .hasMessageContainingAll(field.substring(0, field.indexOf(':')), "; send {\"from\"");
    }
}
