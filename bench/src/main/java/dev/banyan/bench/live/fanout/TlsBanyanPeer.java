package dev.banyan.bench.live.fanout;

import java.util.List;
import java.util.Map;

/** As {@link BanyanPeer}, with certificates. The subscribers restrict only an unused topic, so the measured messages need no signatures. */
public class TlsBanyanPeer extends BanyanPeer {
    /** Returns the pattern of the topics that only the publisher may use. */
    String restrictedTopics() {
        return "other";
    }

    @Override
    Map<String, Object> settings(Setup own) {
        return own.publishes()
                ? Map.of()
                : Map.of("banyan.topic.from", Map.of(restrictedTopics(), List.of(nodeName(0))));
    }
}
