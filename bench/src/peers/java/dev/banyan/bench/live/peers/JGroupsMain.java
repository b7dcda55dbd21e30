package dev.banyan.bench.live.peers;

import dev.banyan.bench.live.node.LibraryMember;
import dev.banyan.server.cli.LogLevel;
import org.jgroups.JChannel;

/** An idle JGroups member with the bundled tcp.xml. */
public final class JGroupsMain {
    private JGroupsMain() {}

    /** @param args a name and, except for the first member, the address of the first one */
    public static void main(String[] args) throws Exception {
        LogLevel.warn.apply();
        String own = JGroupsPeer.freeAddress("127.0.0.1");
        JChannel channel = JGroupsPeer.channel(own, args.length > 1 ? args[1] : own);
        channel.setName(args[0]);
        channel.connect("idle");
        LibraryMember.announceAndIdle(own);
    }
}
