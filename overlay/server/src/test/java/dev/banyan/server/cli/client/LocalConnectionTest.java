package dev.banyan.server.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalConnectionTest {
    @Test
    void aNodeThatAsksForTheBodyAndThenRefusesThePutConsumesNoInput(@TempDir Path temp) throws IOException {
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(405, -1);
            exchange.close();
        });
        node.start();
        try {
            Path token = Files.writeString(temp.resolve("admin.token"), "0123456789abcdef");
            LocalConnection connection = new LocalConnection(
                    new NodeAddress(temp, "127.0.0.1:" + node.getAddress().getPort(), token));
            ByteArrayInputStream input = new ByteArrayInputStream(new byte[1000]);

            assertThat(connection.put("/v1/send?name=a", input).status()).isEqualTo(405);
            assertThat(input.available()).isEqualTo(1000);
        } finally {
            node.stop(0);
        }
    }
}
