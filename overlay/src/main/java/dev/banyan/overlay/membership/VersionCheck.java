package dev.banyan.overlay.membership;

import com.typesafe.config.Config;
import dev.banyan.tree.protocol.WireVersions;
import java.util.List;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.Invalid;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import org.apache.pekko.cluster.Valid$;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Keeps nodes out of the cluster that do not ask before they join: those that speak protocol 3. Pekko calls it for each node that is about to
 * join here, logs a line with its address and what this says, and the other node ends.
 */
public final class VersionCheck extends JoinConfigCompatChecker {
    /** Where a node has the versions that it speaks. */
    public static final String KEY = "pekko.cluster.banyan-protocol";

    @Override
    public Seq<String> requiredKeys() {
        return seq(KEY);
    }

    @Override
    public ConfigValidation check(Config theirs, Config own) {
        if (theirs.hasPath(KEY)) {
            // It has asked already.
            return Valid$.MODULE$;
        }
        return new Invalid(seq(WireVersions.OWN
                .obstacle("this cluster", WireVersions.UNTOLD, "the node")
                .orElse("the node does not report its protocol version: upgrade it")));
    }

    private static Seq<String> seq(String one) {
        return CollectionConverters.asScala(List.of(one)).toSeq();
    }
}
