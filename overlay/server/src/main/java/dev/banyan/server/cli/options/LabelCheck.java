package dev.banyan.server.cli.options;

import dev.banyan.overlay.Selector;
import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.text.Format;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Detects two mistakes in {@code --where}: a misspelled label, and a condition on a site that is inferred rather than set as a label. */
public final class LabelCheck {
    /** The name of the site label. Users may mistake an inferred site in the member list for this label. */
    private static final String SITE = "site";

    private LabelCheck() {}

    /**
     * Checks a selector that the node stores and evaluates later. Applies {@link #refuseInferredSites}. Warns of
     * unknown labels only if the selector uses {@code !=}, where a typo would select too many members, and only for a
     * local client, because a remote one might not see all members.
     */
    public static void checkBeforeStoring(Selector selector, Console console, AdminClient client) {
        boolean checksSpelling = !client.isRemote() && selector.toString().contains("!=");
        if (!checksSpelling && !selector.labelNames().contains(SITE)) {
            return;
        }
        List<MemberLine> members = client.members();
        refuseInferredSites(selector, members);
        if (checksSpelling) {
            warnOfUnknownLabels(selector, members, console);
        }
    }

    /** Throws {@link CommandFailedException} if treating inferred sites as labels would change the selection. */
    public static void refuseInferredSites(Selector selector, List<MemberLine> members) {
        List<String> misjudged = members.stream()
                .filter(member -> inferredSiteChangesMatch(selector, member))
                .map(MemberLine::name)
                .toList();
        if (!misjudged.isEmpty()) {
            throw new CommandFailedException("the site of " + Format.names(misjudged)
                    + " is inferred, and --where matches only labels; set banyan.labels.site there, and run"
                    + " 'banyan reload'");
        }
    }

    private static boolean inferredSiteChangesMatch(Selector selector, MemberLine member) {
        String site = member.site();
        if (site == null
                || !member.labelsKnown()
                || member.labels().containsKey(SITE)
                || member.labels().containsValue(site)) {
            return false;
        }
        Map<String, String> labelled = new HashMap<>(member.labels());
        labelled.put(SITE, site);
        return selector.matches(labelled) != selector.matches(member.labels());
    }

    static void warnOfUnknownLabels(Selector selector, List<MemberLine> members, Console console) {
        for (String name : selector.labelNames()) {
            if (members.stream().noneMatch(member -> member.labels().containsKey(name))) {
                console.notice("no member has a label named '" + name + "'; check the spelling in --where");
            }
        }
    }
}
