package dev.banyan.overlay.deploy.records;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.deploy.core.ImageCatalog;
import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.group.records.core.RecordId;
import dev.banyan.overlay.group.records.core.RecordTable;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The replicated records that list a group's pushed images. Each record holds one page, and is written by one node, its
 * author. Merges the pages into a catalog, and packs an author's changes into that author's pages. Immutable.
 */
public record ImagePages(Map<RecordId, ImagePage> pages) {
    /** The maximum number of records that one author uses for the images of a group. */
    static final int PAGES_MAX = RecordTable.NODE_QUOTA / 2;

    ImageCatalog catalog(Predicate<String> includesAuthor) {
        List<ImagePage> selected = pages.entrySet().stream()
                .filter(page -> includesAuthor.test(page.getKey().author()))
                .map(Map.Entry::getValue)
                .toList();
        Set<Long> removed =
                selected.stream().flatMap(page -> page.removed().stream()).collect(Collectors.toSet());
        return new ImageCatalog(selected.stream()
                .flatMap(page -> page.images().stream())
                .filter(image -> !removed.contains(image.id()))
                .toList());
    }

    /**
     * Returns the pages that the author must write to add and remove images, by record key. An image never moves
     * between records, so a member that has received only some of the changed records loses no unrelated tag. The pages
     * also omit the author's images that other authors have removed, and the author's removals of images that are no
     * longer in any record.
     *
     * @param freeKeys keys for further records, as many as the author's quota allows
     */
    Map<String, ImagePage> pagesToWrite(
            String author, List<PushedImage> added, List<PushedImage> removed, Iterator<String> freeKeys) {
        Set<PushedImage> live = new HashSet<>(catalog(_ -> true).all());
        removed.forEach(live::remove);
        Set<Long> recordedImageIds = pages.values().stream()
                .flatMap(page -> page.images().stream())
                .map(PushedImage::id)
                .collect(Collectors.toSet());
        Map<String, ImagePage> authorPages = new TreeMap<>();
        pages.forEach((id, page) -> {
            if (id.author().equals(author)) {
                authorPages.put(
                        id.key(),
                        new ImagePage(
                                page.images().stream().filter(live::contains).toList(),
                                page.removed().stream()
                                        .filter(recordedImageIds::contains)
                                        .toList()));
            }
        });
        added.forEach(image -> addToFirstPageWithRoom(new ImagePage(List.of(image), List.of()), authorPages, freeKeys));
        removed.stream()
                .filter(image -> !image.push().author().equals(author))
                .forEach(image ->
                        addToFirstPageWithRoom(new ImagePage(List.of(), List.of(image.id())), authorPages, freeKeys));
        authorPages.entrySet().removeIf(page -> page.getValue().equals(pages.get(new RecordId(author, page.getKey()))));
        return authorPages;
    }

    private static void addToFirstPageWithRoom(
            ImagePage entry, Map<String, ImagePage> authorPages, Iterator<String> freeKeys) {
        String key = authorPages.entrySet().stream()
                .filter(page -> page.getValue().plus(entry).fitsInRecord())
                .map(Map.Entry::getKey)
                .findFirst()
                .or(() -> authorPages.size() < PAGES_MAX && freeKeys.hasNext()
                        ? Optional.of(freeKeys.next())
                        : Optional.empty())
                .orElseThrow(
                        () -> new OverlayException(
                                "this node has no room to record more tags; remove some with 'banyan image remove', push with --keep N to keep only the last N images of the repository, or use another deployer"));
        authorPages.merge(key, entry, ImagePage::plus);
    }
}
