package dev.banyan.bench.live.fanout;

import java.util.List;
import java.util.Map;

/** As {@link BanyanPeer}, with TLS. Signatures are required only on an unused topic, not on the measured one. */
public class TlsBanyanPeer extends BanyanPeer {
    /** Returns the pattern of the topics on which subscribers accept only the publisher's signed messages. */
    String restrictedTopics() {
        return "other";
    }

    @Override
    Map<String, Object> extraSettings(Setup setup) {
        return setup.publishes()
                ? Map.of()
                : Map.of("banyan.topic.from", Map.of(restrictedTopics(), List.of(nodeName(0))));
    }
}
