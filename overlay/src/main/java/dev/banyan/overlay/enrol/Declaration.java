package dev.banyan.overlay.enrol;

import dev.banyan.overlay.digest.FieldReader;
import dev.banyan.overlay.digest.FieldWriter;
import dev.banyan.overlay.digest.Sha256;
import dev.banyan.overlay.group.DataAddress;
import dev.banyan.overlay.security.CertificateNames;
import dev.banyan.tree.config.Names;
import dev.banyan.tree.config.Section;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a node tells the issuer about itself, when it joins and whenever this changes.
 *
 * @param linkAddress where revocations can reach it; empty if it accepts no links or does not know its port yet
 * @param senders the nodes that it allows to send files or start hooks, whose names the issuer therefore reserves
 */
public record Declaration(String linkAddress, List<String> senders) {
    private static final int SENDERS_MAX = 64;

    public Declaration {
        linkAddress = linkAddress.isEmpty() ? "" : DataAddress.normalized(linkAddress);
        senders = senders.stream()
                .filter(Names.NODE.asMatchPredicate())
                .map(CertificateNames::normalized)
                .distinct()
                .sorted()
                .limit(SENDERS_MAX)
                .toList();
    }

    /** Returns the declaration for the section {@code banyan.receive}. */
    public static Declaration of(String linkAddress, Section banyan) {
        Section receive = banyan.section("receive");
        return of(
                linkAddress,
                receive.texts("hook-from"),
                receive.texts("from"),
                banyan.has("deploy.from") ? banyan.texts("deploy.from") : List.of());
    }

    /** Returns the declaration of a node that accepts hooks, files and deployments from these nodes. */
    public static Declaration of(
            String linkAddress, List<String> hooksFrom, List<String> filesFrom, List<String> deploymentsFrom) {
        return new Declaration(
                linkAddress,
                Stream.of(hooksFrom, filesFrom, deploymentsFrom)
                        .flatMap(List::stream)
                        .toList());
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
