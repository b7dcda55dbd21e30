package dev.banyan.server.cli.image;

import dev.banyan.server.admin.json.ImageLine;
import dev.banyan.server.admin.json.PushReport;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Table;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats pushed images, and the state of a push on each member. */
final class ImageText {
    private static final int DIGEST_CHARS = "sha256:".length() + 12;
    private static final int NAMES_MAX = 10;

    private ImageText() {}

    static String name(ImageLine image) {
        return image.repository() + (image.replaced() || image.tag().isEmpty() ? "" : ":" + image.tag()) + "@"
                + image.digest();
    }

    /** A clause that names the selector of the push; empty if the push targets all members. */
    static String selectorClause(ImageLine image) {
        return image.selector().isEmpty()
                ? ""
                : " where " + image.selector() + "; other members may serve an earlier push";
    }

    static Table<ImageLine> table(List<ImageLine> images) {
        return new Table<>(images)
                .name("REPOSITORY", ImageLine::repository)
                .name("TAG", ImageText::tag)
                .text("DIGEST", 1, image -> image.digest().substring(0, DIGEST_CHARS))
                .number("SIZE", 3, image -> Format.bytes(image.bytes()))
                .text("WHERE", 2, image -> image.selector().isEmpty() ? "all" : image.selector())
                .text(
                        "PUSHED",
                        4,
                        image -> Instant.ofEpochSecond(image.pushedMillis() / 1000)
                                .toString())
                .text("NODE", 5, ImageLine::author);
    }

    private static String tag(ImageLine image) {
        if (image.tag().isEmpty()) {
            return "(none)";
        }
        return image.replaced() ? "(was " + image.tag() + ")" : image.tag() + (image.pinned() ? " (pinned)" : "");
    }

    /** Groups the members by state and detail, and returns one line for each group. */
    static List<String> members(List<PushReport.Member> members) {
        Map<List<String>, List<String>> namesByStateAndDetail = new LinkedHashMap<>();
        members.forEach(member -> namesByStateAndDetail
                .computeIfAbsent(List.of(member.state(), member.detail()), _ -> new ArrayList<>())
                .add(member.name()));
        List<String> lines = new ArrayList<>();
        namesByStateAndDetail.forEach((stateAndDetail, memberNames) -> lines.add(memberNames.size() + " "
                + stateAndDetail.get(0).toLowerCase(Locale.ROOT) + ": " + Format.names(memberNames, NAMES_MAX)
                + (stateAndDetail.get(1).isEmpty() ? "" : " (" + stateAndDetail.get(1) + ")")));
        return lines;
    }
}
