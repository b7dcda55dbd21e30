package dev.banyan.overlay.net.baseline;

import com.typesafe.config.Config;
import java.util.List;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.Invalid;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import org.apache.pekko.cluster.Valid$;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Keeps the first 0.1.0 build from joining the cluster. That build sends no discovery probe, so it cannot be refused
 * during discovery. It is recognized by the absence of {@link #KEY}. Pekko calls this check, and logs its message; the
 * refused node exits.
 */
public final class JoinCheck extends JoinConfigCompatChecker {
    /** The setting in which all later builds state their protocol versions. */
    public static final String KEY = "pekko.cluster.banyan-protocol";

    @Override
    public Seq<String> requiredKeys() {
        return seq(KEY);
    }

    @Override
    public ConfigValidation check(Config theirs, Config own) {
        return theirs.hasPath(KEY) ? Valid$.MODULE$ : new Invalid(seq(Baseline.refusalMessage("the node")));
    }

    private static Seq<String> seq(String one) {
        return CollectionConverters.asScala(List.of(one)).toSeq();
    }
}
