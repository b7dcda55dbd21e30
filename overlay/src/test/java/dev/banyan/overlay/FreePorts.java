package dev.banyan.overlay;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ports for those who have to know theirs before they listen, or listen there again. They lie below those that systems give to whoever takes
 * any, so no other test gets one in between.
 */
public final class FreePorts {
    private static final int FROM = 20_000;
    private static final int TO = 30_000;

    /** Some users also listen on the following ports. */
    private static final int STRIDE = 13;

    /** A port that was handed out is still free until its user listens, so ports are taken in sequence. */
    private static final AtomicInteger COUNT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(TO - FROM));

    private FreePorts() {}

    /** One on which nobody listens. */
    public static int next() {
        while (true) {
            int port = FROM + COUNT.getAndIncrement() * STRIDE % (TO - FROM);
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (IOException e) {
                // Taken; another one is not.
            }
        }
    }
}
