package dev.banyan.server.admin.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.server.access.AccessToken;
import dev.banyan.server.admin.image.TestArchive;
import dev.banyan.server.mirror.oci.ManifestTypes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/** A client of the distribution API. A path that does not start with a slash follows {@code /v2/}. JSON is written with single quotes. */
public record RegistryClient(HttpClient http, URI base, String password) {
    static final String CONFIG = "application/vnd.oci.image.config.v1+json";

    public record Reply(HttpResponse<byte[]> response) {
        int status() {
            return response.statusCode();
        }

        public byte[] body() {
            return response.body();
        }

        public String header(String name) {
            return response.headers().firstValue(name).orElse("");
        }

        String location() {
            return header("Location");
        }

        JsonNode json() {
            try {
                return new ObjectMapper().readTree(body());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        public Reply is(int status) {
            assertThat(status())
                    .as("%s: %s", response.request(), new String(body(), StandardCharsets.UTF_8))
                    .isEqualTo(status);
            return this;
        }

        /** Returns the message. */
        String fails(int status, String code) {
            assertThat(is(status).json().at("/errors/0/code").asText()).isEqualTo(code);
            return json().at("/errors/0/message").asText();
        }
    }

    public static RegistryClient ofToken(String text) {
        AccessToken token = AccessToken.parse(text);
        return new RegistryClient(
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .sslContext(token.pin().clientContext(List.of()))
                        .build(),
                URI.create("https://" + token.addresses().get(0)),
                text);
    }

    public static RegistryClient ofMirror(int port) {
        return new RegistryClient(
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
                URI.create("http://127.0.0.1:" + port),
                "");
    }

    Reply send(String method, String path, BodyPublisher body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(base.resolve(path.startsWith("/") ? path : "/v2/" + path))
                .method(method, body);
        if (!password.isEmpty()) {
            byte[] login = ("anyone:" + password).getBytes(StandardCharsets.UTF_8);
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
        }
        if (headers.length > 0) {
            request.headers(headers);
        }
        return new Reply(http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray())
                .join());
    }

    Reply send(String method, String path, byte[] body, String... headers) {
        return send(method, path, BodyPublishers.ofByteArray(body), headers);
    }

    Reply send(String method, String path, String... headers) {
        return send(method, path, BodyPublishers.noBody(), headers);
    }

    public Reply get(String path, String... headers) {
        return send("GET", path, headers);
    }

    String startUpload(String repository) {
        return send("POST", repository + "/blobs/uploads/").is(202).location();
    }

    static String descriptor(String type, byte[] content) {
        return "{'mediaType':'%s','digest':'%s','size':%d}"
                .formatted(type, Sha256.prefixedHex(content), content.length);
    }

    /** Uploads a blob unless the registry has it, and returns its descriptor. */
    String blob(String repository, String type, byte[] content) {
        if (send("HEAD", repository + "/blobs/" + Sha256.prefixedHex(content)).status() != 200) {
            send("PUT", startUpload(repository) + "?digest=" + Sha256.prefixedHex(content), content)
                    .is(201);
        }
        return descriptor(type, content);
    }

    /** Uploads the blobs of an image, and returns its manifest. */
    public byte[] image(String repository, String architecture, byte[]... layers) {
        byte[] config = TestArchive.json("{'os':'linux','architecture':'" + architecture + "'}");
        return TestArchive.json("{'schemaVersion':2,'mediaType':'%s','config':%s,'layers':%s}"
                .formatted(
                        ManifestTypes.OCI_MANIFEST,
                        blob(repository, CONFIG, config),
                        Stream.of(layers)
                                .map(layer -> blob(repository, "application/vnd.oci.image.layer.v1.tar", layer))
                                .toList()));
    }

    public byte[] image(String repository, String layer) {
        return image(repository, "amd64", TestArchive.json(layer));
    }

    /** Uploads the blobs of an artifact, and returns its manifest, which ends with the further fields. */
    public byte[] artifact(String repository, byte[] subject, String configType, String fields) {
        return TestArchive.json("{'schemaVersion':2,'config':%s,'layers':[],'subject':%s%s}"
                .formatted(
                        blob(repository, configType, TestArchive.json("{}")),
                        descriptor(ManifestTypes.OCI_MANIFEST, subject),
                        fields));
    }

    public static byte[] index(String fields, byte[]... manifests) {
        return TestArchive.json("{'schemaVersion':2,'mediaType':'%s','manifests':%s%s}"
                .formatted(
                        ManifestTypes.OCI_INDEX,
                        Stream.of(manifests)
                                .map(manifest -> descriptor(ManifestTypes.OCI_MANIFEST, manifest))
                                .toList(),
                        fields));
    }

    public Reply put(String repository, String reference, byte[] manifest) {
        try {
            String type =
                    new ObjectMapper().readTree(manifest).path("mediaType").asText(ManifestTypes.OCI_MANIFEST);
            return send("PUT", repository + "/manifests/" + reference, manifest, "Content-Type", type);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Reply put(String repository, byte[] manifest) {
        return put(repository, Sha256.prefixedHex(manifest), manifest);
    }

    List<String> tags(String path) {
        return get(path)
                .is(200)
                .json()
                .path("tags")
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    /** The digests of the referrers on the first page. */
    public List<String> referrers(String repository, byte[] subject, String query) {
        return get(repository + "/referrers/" + Sha256.prefixedHex(subject) + query)
                .is(200)
                .json()
                .path("manifests")
                .valueStream()
                .map(descriptor -> descriptor.path("digest").asText())
                .toList();
    }
}
