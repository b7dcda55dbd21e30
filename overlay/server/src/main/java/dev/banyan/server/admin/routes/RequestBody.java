package dev.banyan.server.admin.routes;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.NodeLimits;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.fetch.origin.Origin;
import dev.banyan.tree.config.BitRate;
import java.io.IOException;
import java.net.URI;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Parses request bodies. Anything unexpected is rejected with a {@link BadRequestException}. */
final class RequestBody {
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();
    private static final String FILE = "file";
    private static final String LIMIT = "limit";
    private static final String TO = "to";
    static final String WHERE = "where";
    private static final String KEEP_VERSIONS = "keepVersions";
    private static final String EXCLUDE = "exclude";
    private static final String INCLUDE = "include";
    private static final String OWNERS = "owners";
    private static final String DRY_RUN = "dryRun";
    private static final Set<String> SEND_FIELDS =
            Set.of(FILE, SendRoutes.NAME, LIMIT, TO, WHERE, EXCLUDE, INCLUDE, OWNERS, KEEP_VERSIONS, DRY_RUN);
    private static final String VERSION = "version";
    private static final String ROLLBACK_FORM = "; send {} for the previous version; optional fields:"
            + " \"version\": \"3f2a91c0\" (see GET /v1/releases), \"to\": [\"node-2\", \"role=web\"]";
    private static final String SEND_FORM =
            "; send {\"file\": \"/absolute/path\"}; optional fields: \"limit\": \"40mbit\","
                    + " \"to\": [\"node-2\", \"node-3\"], \"dryRun\": true, and for a directory \"exclude\": [\"*.log\"],"
                    + " \"include\": [], \"owners\": false, \"keepVersions\": 1";
    private static final String CODE = "code";
    private static final String READ_ONLY = "readOnly";
    private static final String URL = "url";
    private static final String HEADERS = "headers";
    private static final String DIGEST = "digest";
    private static final String ONLY_FROM_GROUP = "onlyFromGroup";
    private static final String POSITION = "position";
    private static final String FETCH_FORM =
            "; send {\"url\": \"https://host/file\"}; optional fields: \"digest\": \"sha256:...\","
                    + " \"headers\": {\"Authorization\": \"...\"}, \"limit\": \"40mbit\", \"onlyFromGroup\": true,"
                    + " \"position\": 0";
    private static final String PRELOAD_FORM =
            "; send {\"url\": \"https://host/file\"}; optional fields: \"digest\": \"sha256:...\","
                    + " \"headers\": {\"Authorization\": \"...\"}, \"limit\": \"40mbit\","
                    + " \"to\": [\"node-2\", \"node-3\"] or \"to\": 5 for five random members";
    private static final String UP = "up";
    private static final String DOWN = "down";
    private static final String SOURCE = "source";
    private static final String CROSS_SITE = "crossSite";
    private static final String LIMITS_FORM =
            "; send one or more of \"up\", \"down\", \"source\" and \"crossSite\", such as {\"up\": \"40mbit\"}; \"0\" means no limit";
    private static final String VALUE = "value";
    private static final String VALUE_FORM = "; send {\"value\": \"any text\"}";
    private static final String QUESTION = "question";
    private static final String WITHIN_MILLIS = "withinMillis";
    private static final String QUESTION_FORM =
            "; send {\"question\": \"any text\"}; optional fields: \"withinMillis\": 1000,"
                    + " \"to\": [\"node-2\", \"role=web\"]";
    private static final int WITHIN_MILLIS_DEFAULT = 1000;
    private static final String ID = "id";
    private static final String ANSWER = "answer";
    private static final String ERROR = "error";
    private static final String ANSWER_FORM =
            "; send {\"id\": \"...\", \"answer\": \"any text\"}, or \"error\": \"the cause\" in place of the answer";
    private static final String LIMIT_FORM = "; send {\"limit\": \"40mbit\"}, or \"0\" for no limit";

    /**
     * The body of {@code POST /v1/send}.
     *
     * @param name the name under which recipients store the file; empty to use its own
     */
    record SendRequest(Path file, Optional<String> name, SendOptions options) {}

    /**
     * The body of {@code POST /v1/fetch}.
     *
     * @param position offset of the first byte to return
     */
    record FetchRequest(URI uri, FetchOptions options, long position) {}

    /**
     * The body of {@code POST /v1/preload}.
     *
     * @param members the number of recipients to choose at random; 0 for all that {@code to} selects
     */
    record PreloadRequest(URI uri, FetchOptions options, SendOptions to, int members) {}

    /**
     * A query.
     *
     * @param to names and labels; empty for all members
     */
    record Question(String text, Duration timeout, List<String> to) {}

    /**
     * The response to a query.
     *
     * @param text null if the responder failed
     * @param error the cause of the failure
     */
    record Answer(String id, @Nullable String text, String error) {}

    private RequestBody() {}

    static Question question(byte[] body) {
        JsonNode object = object(body, Set.of(QUESTION, WITHIN_MILLIS, TO, WHERE), QUESTION_FORM);
        JsonNode within = object.path(WITHIN_MILLIS);
        if (!within.isMissingNode() && !within.isInt()) {
            throw new BadRequestException("'withinMillis' must be an integer, was " + within + QUESTION_FORM);
        }
        List<String> to = object.has(TO) ? names(object.get(TO), QUESTION_FORM) : List.of();
        return new Question(
                text(object, QUESTION, QUESTION_FORM),
                Duration.ofMillis(within.asInt(WITHIN_MILLIS_DEFAULT)),
                selector(object, QUESTION_FORM).map(where -> where.restrict(to)).orElse(to));
    }

    static Answer answer(byte[] body) {
        JsonNode object = object(body, Set.of(ID, ANSWER, ERROR), ANSWER_FORM);
        return new Answer(
                text(object, ID, ANSWER_FORM),
                object.has(ANSWER) ? text(object, ANSWER, ANSWER_FORM) : null,
                object.has(ERROR) ? text(object, ERROR, ANSWER_FORM) : "the responder sent no response");
    }

    static FetchRequest fetch(byte[] body) {
        JsonNode object = object(body, Set.of(URL, HEADERS, DIGEST, LIMIT, ONLY_FROM_GROUP, POSITION), FETCH_FORM);
        JsonNode onlyFromGroup = object.path(ONLY_FROM_GROUP);
        JsonNode position = object.path(POSITION);
        boolean valid = (onlyFromGroup.isMissingNode() || onlyFromGroup.isBoolean())
                && (position.isMissingNode() || (position.canConvertToExactIntegral() && position.longValue() >= 0));
        if (!valid) {
            throw new BadRequestException(
                    "'onlyFromGroup' must be true or false, and 'position' a non-negative integer" + FETCH_FORM);
        }
        FetchOptions options = fetchOptions(object, onlyFromGroup.asBoolean(), FETCH_FORM);
        return new FetchRequest(uri(object, FETCH_FORM), options, position.longValue());
    }

    static PreloadRequest preload(byte[] body) {
        JsonNode object = object(body, Set.of(URL, HEADERS, DIGEST, LIMIT, TO, WHERE), PRELOAD_FORM);
        FetchOptions options = fetchOptions(object, false, PRELOAD_FORM);
        SendOptions toAll =
                selected(SendOptions.defaults().withLimit(options.limitBitsPerSecond()), object, PRELOAD_FORM);
        URI uri = uri(object, PRELOAD_FORM);
        JsonNode to = object.path(TO);
        if (!to.isNumber()) {
            return new PreloadRequest(
                    uri, options, to.isMissingNode() ? toAll : toAll.withReceivers(names(to, PRELOAD_FORM)), 0);
        }
        if (!to.isInt() || to.intValue() < 1) {
            throw new BadRequestException(
                    "'to' must be a list of names or a positive integer, was " + to + PRELOAD_FORM);
        }
        return new PreloadRequest(uri, options, toAll, to.intValue());
    }

    private static URI uri(JsonNode object, String form) {
        try {
            return Origin.requireUri(text(object, URL, form));
        } catch (IllegalArgumentException e) {
            throw new BadRequestException(e.getMessage() + form);
        }
    }

    private static FetchOptions fetchOptions(JsonNode object, boolean onlyFromGroup, String form) {
        try {
            return new FetchOptions(
                    headers(object.path(HEADERS), form),
                    object.has(DIGEST) ? Optional.of(text(object, DIGEST, form)) : Optional.empty(),
                    onlyFromGroup,
                    object.has(LIMIT) ? rate(object, LIMIT, form) : 0);
        } catch (IllegalArgumentException e) {
            throw new BadRequestException(e.getMessage() + form);
        }
    }

    static Map<String, String> headers(JsonNode object, String form) {
        Map<String, String> headers = new HashMap<>();
        object.fields().forEachRemaining(header -> {
            if (!header.getValue().isTextual()) {
                throw new BadRequestException(
                        "the header " + BadRequestException.quoted(header.getKey()) + " must be a string" + form);
            }
            headers.put(header.getKey(), header.getValue().textValue());
        });
        if (!object.isMissingNode() && !object.isObject()) {
            throw new BadRequestException("'headers' must be an object" + form);
        }
        return headers;
    }

    static SendRequest send(byte[] body) {
        JsonNode object = object(body, SEND_FIELDS, SEND_FORM);
        Path file = path(text(object, FILE, SEND_FORM));
        SendOptions plain = selected(SendOptions.defaults(), object, SEND_FORM);
        SendOptions options = (flag(object, DRY_RUN, SEND_FORM) ? plain.asRehearsal() : plain)
                .withLimit(object.has(LIMIT) ? rate(object, LIMIT, SEND_FORM) : 0)
                .withDirectory(directory(object, SEND_FORM));
        Optional<String> name =
                object.has(SendRoutes.NAME) ? Optional.of(text(object, SendRoutes.NAME, SEND_FORM)) : Optional.empty();
        return new SendRequest(
                file, name, object.has(TO) ? options.withReceivers(names(object.get(TO), SEND_FORM)) : options);
    }

    static DirectoryOptions directory(JsonNode object, String form) {
        DirectoryOptions options = DirectoryOptions.defaults()
                .withExclude(texts(object, EXCLUDE, form))
                .withInclude(texts(object, INCLUDE, form))
                .withOwners(flag(object, OWNERS, form));
        JsonNode keep = object.path(KEEP_VERSIONS);
        if (keep.isMissingNode()) {
            return options;
        }
        try {
            return options.withKeepVersions(keep.isInt() ? keep.intValue() : -1);
        } catch (IllegalArgumentException e) {
            throw new BadRequestException("the field '" + KEEP_VERSIONS + "' must be an integer from 0 to "
                    + DirectoryOptions.KEEP_VERSIONS_MAX + ", was " + BadRequestException.quoted(keep.toString()));
        }
    }

    static boolean flag(JsonNode object, String field, String form) {
        JsonNode flag = object.path(field);
        if (!flag.isMissingNode() && !flag.isBoolean()) {
            throw new BadRequestException("the field '" + field + "' must be true or false" + form);
        }
        return flag.booleanValue();
    }

    static List<String> texts(JsonNode object, String field, String form) {
        List<String> texts = new ArrayList<>();
        JsonNode list = object.path(field);
        list.forEach(text -> texts.add(text.textValue()));
        if ((!list.isMissingNode() && !list.isArray()) || texts.contains(null)) {
            throw new BadRequestException("the field '" + field + "' must be a list of strings" + form);
        }
        return texts;
    }

    /**
     * The body of a rollback request.
     *
     * @param version a prefix of a version ID; empty for the previous version
     */
    record RollbackRequest(Optional<String> version, SendOptions options) {}

    static RollbackRequest rollback(byte[] body) {
        JsonNode object = object(body, Set.of(VERSION, TO, WHERE), ROLLBACK_FORM);
        SendOptions toAll = selected(SendOptions.defaults(), object, ROLLBACK_FORM);
        return new RollbackRequest(
                object.has(VERSION) ? Optional.of(text(object, VERSION, ROLLBACK_FORM)) : Optional.empty(),
                object.has(TO) ? toAll.withReceivers(names(object.get(TO), ROLLBACK_FORM)) : toAll);
    }

    private static List<String> names(JsonNode list, String form) {
        List<String> names = new ArrayList<>();
        for (JsonNode name : list) {
            if (!name.isTextual()) {
                throw new BadRequestException("the field 'to' must contain only strings" + form);
            }
            names.add(name.textValue());
        }
        if (!list.isArray() || names.isEmpty()) {
            throw new BadRequestException("the field 'to' must be a non-empty list of names" + form);
        }
        return receivers(names);
    }

    private static SendOptions selected(SendOptions options, JsonNode object, String form) {
        return selector(object, form).map(options::withSelector).orElse(options);
    }

    static Optional<Selector> selector(JsonNode object, String form) {
        return object.has(WHERE) ? Optional.of(selector(text(object, WHERE, form))) : Optional.empty();
    }

    /** The selector in the query parameter {@code where}, if there is one. */
    static Optional<Selector> selector(Map<String, List<String>> parameters) {
        return Optional.ofNullable(parameters.get(WHERE)).map(values -> selector(values.get(0)));
    }

    private static Selector selector(String text) {
        try {
            return Selector.parse(text);
        } catch (IllegalArgumentException e) {
            throw new BadRequestException("'" + WHERE + "': " + e.getMessage());
        }
    }

    /** Validates the names of recipients. */
    static List<String> receivers(List<String> names) {
        if (names.stream().anyMatch(String::isBlank)) {
            throw new BadRequestException("'to' contains an empty name: " + names);
        }
        return names;
    }

    /** The text in {@code {"value": "any text"}}. */
    static String value(byte[] body) {
        return text(object(body, Set.of(VALUE), VALUE_FORM), VALUE, VALUE_FORM);
    }

    /** The text in {@code {"record": "..."}}. */
    static String record(byte[] body) {
        String form = "; send {\"record\": \"...\"} with the content of the file from 'banyan revoke --export'";
        return text(object(body, Set.of("record"), form), "record", form);
    }

    /** The code in {@code {"code": "..."}}. */
    static String code(byte[] body) {
        String form = "; send {\"code\": \"...\"} with the part after # in the URL that 'banyan console' prints";
        return text(object(body, Set.of(CODE), form), CODE, form);
    }

    /** Whether it is {@code {"readOnly": true}}; may be empty. */
    static boolean readOnly(byte[] body) {
        String form = "; send {}, or {\"readOnly\": true} for a read-only console";
        return body.length > 0 && flag(object(body, Set.of(READ_ONLY), form), READ_ONLY, form);
    }

    /** The rate in {@code {"limit": "40mbit"}}, bits per second. */
    static long limit(byte[] body) {
        return rate(object(body, Set.of(LIMIT), LIMIT_FORM), LIMIT, LIMIT_FORM);
    }

    /**
     * A change of the bandwidth limits.
     *
     * @param crossSite the new limit between sites; empty if it stays
     */
    record LimitsChange(UnaryOperator<NodeLimits> node, Optional<Long> crossSite) {}

    /** Parses a change of the bandwidth limits. Limits that the body omits stay unchanged. */
    static LimitsChange limitsChange(byte[] body) {
        JsonNode object = object(body, Set.of(UP, DOWN, SOURCE, CROSS_SITE), LIMITS_FORM);
        if (object.isEmpty()) {
            throw new BadRequestException("the body changes no limit" + LIMITS_FORM);
        }
        Map<String, Long> changed = new HashMap<>();
        object.fieldNames().forEachRemaining(name -> changed.put(name, rate(object, name, LIMITS_FORM)));
        UnaryOperator<NodeLimits> node = limits -> new NodeLimits(
                changed.getOrDefault(UP, limits.upBitsPerSecond()),
                changed.getOrDefault(DOWN, limits.downBitsPerSecond()),
                changed.getOrDefault(SOURCE, limits.sourceBitsPerSecond()));
        return new LimitsChange(node, Optional.ofNullable(changed.get(CROSS_SITE)));
    }

    private static long rate(JsonNode object, String field, String form) {
        return rate(field, text(object, field, form));
    }

    /** A limit in bits per second. */
    static long rate(String field, String text) {
        try {
            return SendOptions.requireLimit(BitRate.parse(text).bitsPerSecond());
        } catch (IllegalArgumentException e) {
            throw new BadRequestException("'" + field + "' is not a valid limit: " + e.getMessage());
        }
    }

    static JsonNode object(byte[] body, Set<String> fields, String form) {
        if (body.length == 0) {
            throw new BadRequestException("the request has no body" + form);
        }
        JsonNode object = object(body, form);
        object.fieldNames().forEachRemaining(name -> {
            if (!fields.contains(name)) {
                throw new BadRequestException(
                        "the body has an unknown field " + BadRequestException.quoted(name) + form);
            }
        });
        return object;
    }

    static String text(JsonNode object, String field, String form) {
        JsonNode value = object.path(field);
        if (!value.isTextual()) {
            throw new BadRequestException((value.isMissingNode()
                            ? "the body has no field '" + field + "'"
                            : "the field '" + field + "' must be a string")
                    + form);
        }
        return value.textValue();
    }

    /** Requires an empty body or {@code {}}. */
    static void empty(byte[] body) {
        String form = "; send no body";
        if (body.length > 0 && !object(body, form).isEmpty()) {
            throw new BadRequestException("the body must be empty" + form);
        }
    }

    private static JsonNode object(byte[] body, String form) {
        try {
            JsonNode tree = MAPPER.readTree(body);
            if (!tree.isObject()) {
                throw new BadRequestException("the body is not a JSON object" + form);
            }
            return tree;
        } catch (JsonProcessingException e) {
            throw new BadRequestException("the body is not JSON: " + firstLine(e.getOriginalMessage()) + form);
        } catch (IOException e) {
            throw new BadRequestException("the body is not JSON: invalid UTF-8" + form);
        }
    }

    private static String firstLine(String message) {
        return message.lines().findFirst().orElse("it is malformed");
    }

    static Path path(String text) {
        Path path;
        try {
            path = Path.of(text);
        } catch (InvalidPathException e) {
            throw new BadRequestException(
                    "'file' is not a path: " + e.getReason() + ": " + BadRequestException.quoted(text));
        }
        if (!path.isAbsolute()) {
            throw new BadRequestException(
                    "'file' must be an absolute path on the node, was " + BadRequestException.quoted(text));
        }
        for (Path element : path) {
            if (element.toString().equals("..")) {
                throw new BadRequestException("'file' must not contain '..', was " + BadRequestException.quoted(text));
            }
        }
        return path;
    }
}
