package dev.banyan.overlay.deploy.common;

import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import java.util.List;

/**
 * A version to deploy, which a client has read from its own disk and uploaded. Nothing in it is validated yet.
 *
 * @param stream the manifest, followed by the contents of all files; the caller closes it when the command has ended
 * @param singleFile whether the manifest wraps one file, which is deployed by itself rather than inside a directory
 * @param notes the client's warnings about the files
 */
public record UploadedVersion(SourceContent stream, long manifestBytes, boolean singleFile, List<String> notes) {}
