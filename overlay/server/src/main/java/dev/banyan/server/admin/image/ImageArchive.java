package dev.banyan.server.admin.image;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.text.NameList;
import dev.banyan.overlay.deploy.image.ImageCommands;
import dev.banyan.server.mirror.pushed.PushedName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The images to push from an uploaded archive: for each tag, a source that refers to a verified OCI layout on disk.
 *
 * @param notes warnings for the user
 */
record ImageArchive(List<ImageCommands.Source> sources, List<String> notes) {
    private static final int TAGS_MAX = 500;
    private static final int NAMES_SHOWN_MAX = 10;

    /**
     * Chooses, verifies and names the images.
     *
     * @param directory receives the layouts; must be on the same file system as {@code files}
     * @param onlyImage the name, ID or OCI {@code ref.name} label of the image to push; empty for all
     * @param tags the names to push under; empty to use the names in the archive
     * @param addresses the addresses of this node's remote port, to be stripped from image names; empty for a local
     *     push
     */
    static ImageArchive of(
            ArchiveFiles files, Path directory, String onlyImage, List<String> tags, List<String> addresses)
            throws IOException {
        Set<String> notes = new LinkedHashSet<>();
        List<ListedImage> listed = new OciLayout(files).images(notes::add);
        if (listed.isEmpty()) {
            listed = new DockerArchive(files).images();
        }
        if (listed.isEmpty()) {
            throw new IOException(
                    "it lists no image in index.json or manifest.json; use 'docker save', not 'docker export'");
        }
        Map<String, String> digestsByImageId = new HashMap<>();
        List<ImageCommands.Source> sources = new ArrayList<>();
        for (Map.Entry<PushedName, ListedImage> tag :
                imagesByTag(chosen(listed, onlyImage), tags, addresses).entrySet()) {
            String digest = digestsByImageId.get(tag.getValue().id());
            if (digest == null) {
                VerifiedImage image = tag.getValue().reader().read();
                digest = image.manifest().digest();
                digestsByImageId.put(tag.getValue().id(), digest);
                image.writeLayout(layoutPath(directory, digest));
                if (!image.absentPlatforms().isEmpty()) {
                    notes.add(tag.getKey() + " cannot be pulled for platforms that the archive lacks: "
                            + NameList.abbreviated(List.copyOf(image.absentPlatforms()), NAMES_SHOWN_MAX));
                }
            }
            sources.add(new ImageCommands.Source(
                    tag.getKey().repository(), tag.getKey().reference(), digest, layoutPath(directory, digest)));
        }
        return new ImageArchive(sources, List.copyOf(notes));
    }

    private static Path layoutPath(Path directory, String digest) {
        return directory.resolve(digest.substring(Sha256.PREFIX.length()));
    }

    private static List<ListedImage> chosen(List<ListedImage> listed, String onlyImage) throws IOException {
        List<ListedImage> chosen = listed.stream()
                .filter(image -> onlyImage.isEmpty()
                        || image.label().equals(onlyImage)
                        || image.id().equals(onlyImage)
                        || image.names().stream().anyMatch(name -> isSameName(name, onlyImage)))
                .toList();
        if (chosen.isEmpty()) {
            throw new IOException("it has no image " + onlyImage + ", but " + nameList(listed));
        }
        return chosen;
    }

    private static boolean isSameName(String name, String other) {
        try {
            return PushedName.parse(name).equals(PushedName.parse(other));
        } catch (IllegalArgumentException e) {
            return name.equals(other);
        }
    }

    private static Map<PushedName, ListedImage> imagesByTag(
            List<ListedImage> images, List<String> tags, List<String> addresses) throws IOException {
        boolean isSingle = images.stream().map(ListedImage::id).distinct().count() == 1;
        if (!tags.isEmpty() && !isSingle) {
            throw new IOException(
                    "--tag names one image, but it has " + nameList(images) + "; choose one with --image");
        }
        Map<PushedName, ListedImage> imagesByTag = new LinkedHashMap<>();
        for (ListedImage image : images) {
            for (String name : tags.isEmpty() ? image.names() : tags) {
                if (!imagesByTag
                        .computeIfAbsent(parseImageTag(name).withoutRemoteAddress(addresses), _ -> image)
                        .id()
                        .equals(image.id())) {
                    throw new IOException(
                            "it has several images named " + name + "; choose one with --image, such as " + image.id());
                }
            }
        }
        if (imagesByTag.size() > TAGS_MAX) {
            throw new IOException("it has more than " + TAGS_MAX + " tags; push them in parts");
        }
        Set<String> ids = imagesByTag.values().stream().map(ListedImage::id).collect(Collectors.toSet());
        List<ListedImage> unnamed =
                images.stream().filter(image -> !ids.contains(image.id())).toList();
        if (!unnamed.isEmpty()) {
            throw new IOException("it names no repository for " + nameList(unnamed) + "; add --tag NAME:TAG"
                    + (isSingle ? "" : " and --image"));
        }
        return imagesByTag;
    }

    private static PushedName parseImageTag(String name) throws IOException {
        try {
            return PushedName.parseTag(name);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static String nameList(List<ListedImage> images) {
        return NameList.abbreviated(
                images.stream()
                        .map(image -> image.names().stream()
                                .findFirst()
                                .orElse(image.label().isEmpty() ? image.id() : image.label()))
                        .toList(),
                NAMES_SHOWN_MAX);
    }
}
