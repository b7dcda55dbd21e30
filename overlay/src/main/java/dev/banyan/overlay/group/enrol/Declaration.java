package dev.banyan.overlay.group.enrol;

import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.overlay.net.security.NodeNames;
import dev.banyan.tree.config.Names;
import dev.banyan.tree.config.Section;
import java.util.List;
import java.util.stream.Stream;

/**
 * The facts that a node reports to the certificate issuer when it joins, and whenever they change.
 *
 * @param linkAddress where revocations can reach the node; empty if the node accepts no links or does not know its port yet
 * @param senders the node names and name patterns to which the node grants a permission, and which the issuer therefore reserves
 */
public record Declaration(String linkAddress, List<String> senders) {
    private static final int SENDERS_MAX = 64;

    public Declaration {
        linkAddress = linkAddress.isEmpty() ? "" : DataAddress.normalized(linkAddress);
        senders = senders.stream()
                .filter(name -> Names.NODE.matcher(name.replace('*', 'x')).matches()
                        && !name.replace("*", "").isEmpty())
                .map(CertificateNames::normalized)
                .distinct()
                .limit(SENDERS_MAX)
                .sorted()
                .toList();
    }

    /** Derives the declaration from the configuration section {@code banyan}. */
    public static Declaration of(String linkAddress, Section banyan) {
        Section receive = banyan.section("receive");
        List<String> topicSenders = Stream.of("from", "stores", "purge-from")
                .filter(key -> banyan.has("topic." + key))
                .flatMap(key -> banyan.section("topic").listsByName(key).values().stream())
                .flatMap(List::stream)
                .toList();
        return of(
                linkAddress,
                receive.texts("hook-from"),
                receive.texts("from"),
                banyan.has("deploy.from") ? banyan.texts("deploy.from") : List.of(),
                topicSenders);
    }

    /**
     * Returns the declaration of a node that accepts hooks, files and deployments from these nodes.
     *
     * @param topicSenders the names and patterns in the node's topic permissions; if there are too many senders, these
     *     are omitted first
     */
    public static Declaration of(
            String linkAddress,
            List<String> hooksFrom,
            List<String> filesFrom,
            List<String> deploymentsFrom,
            List<String> topicSenders) {
        return new Declaration(
                linkAddress,
                Stream.concat(
                                Stream.of(hooksFrom, filesFrom, deploymentsFrom)
                                        .flatMap(List::stream)
                                        .sorted(),
                                topicSenders.stream().sorted())
                        .toList());
    }

    /** Returns the patterns among the senders that match a name. */
    public Stream<String> patternsMatching(String name) {
        return senders.stream().filter(sender -> sender.contains("*") && new NodeNames(List.of(sender)).contains(name));
    }

    static Declaration read(FieldReader in) {
        return new Declaration(in.text(), in.texts(SENDERS_MAX));
    }

    FieldWriter write(FieldWriter out) {
        return out.text(linkAddress).texts(senders);
    }

    String digest() {
        return Sha256.hex(write(new FieldWriter()).toBytes());
    }
}
