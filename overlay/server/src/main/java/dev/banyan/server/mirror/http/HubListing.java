package dev.banyan.server.mirror.http;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Pattern;

/** Removes Xet hashes from Hugging Face listings, so that clients use the mirror and not the hub's Xet storage. */
final class HubListing {
    private static final Pattern TREE_PATH = Pattern.compile("/api/(models|datasets|spaces|kernels)/.+/tree/");
    private static final Pattern PATHS_INFO = Pattern.compile(
            "/api/((models|datasets|spaces|kernels)(/[\\w.-]+){1,2}/paths-info/[^/]+|buckets(/[\\w.-]+){2}/paths-info)");

    /** The size limit for one page of a listing; real pages are far smaller. */
    private static final int BYTES_MAX = 16 << 20;

    private HubListing() {}

    static boolean needsXetHashRemoval(String path) {
        // The listings of buckets stay unchanged, because their files are available only from Xet.
        return TREE_PATH.matcher(path).lookingAt() || (isPathsInfo(path) && !path.startsWith("/api/buckets/"));
    }

    /** Returns whether a POST to this percent-encoded path only lists files. */
    static boolean isPathsInfo(String path) {
        return PATHS_INFO.matcher(path).matches();
    }

    /** @throws IOException if the body is incomplete, too large or not JSON */
    static byte[] withoutXetHashes(InputStream body) throws IOException {
        byte[] page = body.readNBytes(BYTES_MAX + 1);
        if (page.length > BYTES_MAX) {
            throw new IOException("the file listing exceeds " + BYTES_MAX + " bytes");
        }
        JsonNode entries = JSON.readTree(page);
        if (entries.findValue("xetHash") == null) {
            return page;
        }
        for (JsonNode entry : entries) {
            if (entry instanceof ObjectNode file) {
                file.remove("xetHash");
            }
        }
        return JSON.writeValueAsBytes(entries);
    }
}
