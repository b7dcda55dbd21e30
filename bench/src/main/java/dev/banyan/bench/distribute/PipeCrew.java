package dev.banyan.bench.distribute;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The worker processes that copy a file over plain TCP sockets, in a chain or a star, for comparison with Banyan. */
final class PipeCrew extends Crew<SocketCopy> {
    PipeCrew(Contestant contestant, Testbed testbed) {
        super(contestant, testbed);
    }

    @Override
    void startHosts(int count) {
        IntStream.range(0, count).forEach(host -> hosts.add(startWorker(host, SocketCopy::new)));
    }

    @Override
    long send(Path file) {
        List<InetSocketAddress> targets = new ArrayList<>();
        // Backwards, because each host of a chain needs the address of the next.
        for (int i = hosts.size() - 1; i > 0; i--) {
            String address = network.address(i);
            SocketCopy.Expected expected = new SocketCopy.Expected(
                    directory(i).resolve(file.getFileName()),
                    file.toFile().length(),
                    contestant == Contestant.HASHING_CHAIN);
            InetSocketAddress next = contestant == Contestant.STAR || targets.isEmpty() ? null : targets.removeFirst();
            targets.add(0, hosts.get(i).call(host -> host.listen(address, expected, next)));
        }
        return source().call(host -> host.send(file, targets, false));
    }
}
