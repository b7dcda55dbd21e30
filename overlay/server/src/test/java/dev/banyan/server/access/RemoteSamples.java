package dev.banyan.server.access;

import static dev.banyan.server.access.RemoteSamples.Outsider.ENVIRONMENT;
import static dev.banyan.server.access.RemoteSamples.Outsider.NAME;
import static dev.banyan.server.access.RemoteSamples.Outsider.SELECTOR;
import static dev.banyan.server.access.RemoteSamples.Outsider.VERB;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.server.admin.image.TestArchive;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A request for each route of the remote port, for {@link RemotePortTest}. It concerns the name {@code shop}, the
 * environment {@code live} and the members {@code role=web}. Unless a sample says otherwise, every {@link Outsider} must
 * be refused. The owner's requests run last and in this order.
 */
final class RemoteSamples {
    /** A grant that differs from the owner's in one respect. */
    enum Outsider {
        NAME,
        ENVIRONMENT,
        SELECTOR,
        /** Can only read. */
        VERB
    }

    static final class Sample {
        final String route;
        final String request;
        String body = "";
        boolean isOpen;

        /** The outsiders that are not refused, each with the text that only the owner may see. */
        final Map<Outsider, Optional<String>> admitted = new EnumMap<>(Outsider.class);

        /** The outsiders to which the route responds as if the resource did not exist. */
        final List<Outsider> misled = new ArrayList<>();

        private Sample(String route, String path) {
            this.route = route;
            this.request = route.substring(0, route.indexOf(' ') + 1) + path;
        }

        Sample body(String json) {
            body = json.replace('\'', '"');
            return this;
        }

        /** The route needs no credentials. */
        void open() {
            isOpen = true;
        }

        /** These differences are irrelevant to the route. */
        Sample admits(Outsider... outsiders) {
            Stream.of(outsiders).forEach(outsider -> admitted.put(outsider, Optional.empty()));
            return this;
        }

        /** These outsiders get status 404, which the owner must not get. */
        Sample notFoundFor(Outsider... outsiders) {
            misled.addAll(List.of(outsiders));
            return this;
        }

        /** These outsiders get a response, but without this text. */
        Sample hides(String text, Outsider... outsiders) {
            Stream.of(outsiders).forEach(outsider -> admitted.put(outsider, Optional.of(text)));
            return this;
        }
    }

    private static final byte[] CONTENT = TestArchive.json("layer");

    final List<Sample> all = new ArrayList<>();

    /** Creates the owner's resources, to which the samples refer. */
    RemoteSamples(RemoteCluster cluster, String owner) throws IOException {
        cluster.deploy("shop", "live", "1");
        JsonNode image = cluster.upload(owner, "/v1/images/push")
                .finish(TestArchive.oci(List.of("shop:1", "shop:2"), CONTENT).tar())
                .at("/pushed/images/0");
        logins();
        transfers(cluster.upload(owner, "/v1/send?name=shop.txt")
                .finish(CONTENT)
                .at("/sent/id")
                .asText());
        uploads((purpose, name) -> cluster.call(owner, "POST /v1/uploads", emptyUpload(purpose, name))
                .json()
                .get("id")
                .asText());
        blobs(() -> cluster.call(owner, "POST /v2/shop/blobs/uploads/", "")
                .whole()
                .headers()
                .firstValue("Location")
                .orElseThrow());
        images(image.get("push").asText());
        manifests();
        deployments();
    }

    private void logins() {
        add("GET /v1/access").admits(Outsider.values());
        add("POST /v1/sessions").open();
        add("POST /v1/console").body("{}").admits(Outsider.values());
        add("POST /console/session").open();
        add("GET /console/session").admits(Outsider.values());
        add("POST /console/session/end").admits(Outsider.values());
        add("GET /console").open();
        add("GET /console/{file}", "/console/console.js").open();
        add("GET /v1/members").admits(NAME, ENVIRONMENT, VERB).hides("server-1", SELECTOR);
    }

    private void transfers(String id) {
        String route = " /v1/transfers/{source}/{incarnation}/{number}";
        add("GET /v1/send", "/v1/send?name=shop.txt&where=role%3Dweb").admits(ENVIRONMENT);
        add("GET /v1/transfers").hides("shop", Outsider.values());
        add("GET" + route, "/v1/transfers/" + id);
        add("GET" + route + "/links", "/v1/transfers/" + id + "/links");
        add("POST" + route + "/cancel", "/v1/transfers/" + id + "/cancel");
        add("GET /v1/releases", "/v1/releases?name=shop")
                .admits(ENVIRONMENT, VERB)
                .hides("server-1", SELECTOR);
        add("POST /v1/releases/{name}/rollback", "/v1/releases/shop-site/rollback")
                .body("{'version':'0123abcd','where':'role=web'}")
                .admits(ENVIRONMENT);
    }

    private static String emptyUpload(String purpose, String name) {
        return "{\"purpose\":\"%s\",\"names\":[\"%s\"],\"bytes\":0,\"chunks\":\"\"}".formatted(purpose, name);
    }

    private void uploads(BinaryOperator<String> begin) {
        String id = begin.apply("send", "shop.bin");
        add("POST /v1/uploads").body(emptyUpload("send", "shop.new")).admits(ENVIRONMENT, SELECTOR);
        add("PUT /v1/uploads/{id}/chunks", "/v1/uploads/" + id + "/chunks").notFoundFor(NAME, ENVIRONMENT, SELECTOR);
        add("DELETE /v1/uploads/{id}", "/v1/uploads/" + id).notFoundFor(NAME, ENVIRONMENT, SELECTOR);
        add("POST /v1/deploy", "/v1/deploy?environment=live")
                .body("{'upload':'none','name':'shop','where':'role=web'}");
        add("POST /v1/send")
                .body("{'upload':'%s','where':'role=web','allow':['empty']}".formatted(begin.apply("send", "shop.dat")))
                .notFoundFor(NAME, ENVIRONMENT);
        add("POST /v1/images/push")
                .body("{'upload':'%s','where':'role=web'}".formatted(begin.apply("push", "shop")))
                .notFoundFor(NAME, ENVIRONMENT);
    }

    private void blobs(Supplier<String> begin) {
        String uploads = " /v2/{name...}/blobs/uploads";
        String layer = "/v2/shop/blobs/" + Sha256.prefixedHex(CONTENT);
        add("GET /v2/").admits(Outsider.values());
        add("GET /v2").admits(Outsider.values());
        add("POST" + uploads + "/", "/v2/shop/blobs/uploads/").admits(ENVIRONMENT, SELECTOR);
        add("POST" + uploads, "/v2/shop/blobs/uploads").admits(ENVIRONMENT, SELECTOR);
        for (String method : List.of("GET", "PATCH", "PUT", "DELETE")) {
            add(method + uploads + "/{reference}", begin.get() + "?digest=" + Sha256.prefixedHex(new byte[0]))
                    .notFoundFor(ENVIRONMENT, SELECTOR);
        }
        add("GET /v2/{name...}/blobs/{reference}", layer)
                .admits(ENVIRONMENT, VERB)
                .notFoundFor(SELECTOR);
        add("DELETE /v2/{name...}/blobs/{reference}", layer).admits(ENVIRONMENT).notFoundFor(SELECTOR);
    }

    private void manifests() {
        String route = " /v2/{name...}/manifests/{reference}";
        add("GET" + route, "/v2/shop/manifests/2").admits(ENVIRONMENT, VERB).notFoundFor(SELECTOR);
        add("GET /v2/{name...}/tags/{reference}", "/v2/shop/tags/list")
                .admits(ENVIRONMENT, VERB)
                .notFoundFor(SELECTOR);
        add("GET /v2/{name...}/referrers/{reference}", "/v2/shop/referrers/" + Sha256.prefixedHex(CONTENT))
                .admits(ENVIRONMENT, SELECTOR, VERB);
        // A registry push has no selector of its own; it gets that of its grant.
        add("PUT" + route, "/v2/shop/manifests/3").admits(ENVIRONMENT, SELECTOR);
        add("DELETE" + route, "/v2/shop/manifests/2").admits(ENVIRONMENT).notFoundFor(SELECTOR);
    }

    private void images(String push) {
        add("GET /v1/images").admits(ENVIRONMENT, VERB).hides("shop", NAME, SELECTOR);
        add("GET /v1/images/pushes/{push}", "/v1/images/pushes/" + push).admits(ENVIRONMENT, VERB);
        add("GET /v1/images/push", "/v1/images/push?tags=shop:2&where=role%3Dweb")
                .admits(ENVIRONMENT);
        add("POST /v1/images/remove").body("{'image':'shop:1','allTags':false}").admits(ENVIRONMENT);
    }

    private void deployments() {
        add("GET /v1/deployments").admits(VERB).hides("shop", NAME, ENVIRONMENT, SELECTOR);
        add("GET /v1/deployments/{name}/environments", "/v1/deployments/shop/environments")
                .admits(SELECTOR, VERB)
                .hides("live", ENVIRONMENT);
        deployment("GET", "").admits(VERB);
        deployment("GET", "/history").admits(VERB);
        deployment("GET", "/actions").admits(VERB);
        deployment("POST", "/verify").admits(VERB);
        deployment("POST", "/promote").body("{'from':'preview','where':'role=web'}");
        for (String command : List.of("/pause", "/resume", "/repair", "/rollback", "/remove")) {
            deployment("POST", command).body("{}");
        }
    }

    private Sample deployment(String method, String end) {
        return add(method + " /v1/deployments/{name}" + end, "/v1/deployments/shop" + end + "?environment=live");
    }

    private Sample add(String route) {
        return add(route, route.substring(route.indexOf(' ') + 1));
    }

    private Sample add(String route, String path) {
        Sample sample = new Sample(route, path);
        all.add(sample);
        return sample;
    }
}
