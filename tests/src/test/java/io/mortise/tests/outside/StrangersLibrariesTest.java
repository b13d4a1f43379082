// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.BundleFile;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.tests.distribution.Shipped;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Projects of the archetype build and run with libraries that Mortise's own build would not take.
 */
@Tag("system")
class StrangersLibrariesTest {
    /** Uses a client that is built on Netty, and a library under the Mozilla Public License. */
    private static final String USE_LIBRARIES =
            """
            var client = io.lettuce.core.RedisClient.create("redis://127.0.0.1:PORT");
            client.setOptions(io.lettuce.core.ClientOptions.builder()
                    .protocolVersion(io.lettuce.core.protocol.ProtocolVersion.RESP2).build());
            try (client; var connection = client.connect(); var store = org.h2.mvstore.MVStore.open(null)) {
                store.openMap("answers").put("ping", connection.sync().ping());
                "Error Prone rates an ignored result as an error".trim();
                new java.util.Date().getYear();
            }
            """;

    /** Uses a module of Netty that the broker lacks, with a buffer of the broker's Netty. */
    private static final String USE_NETTY_MODULE =
            """
            new io.netty.handler.codec.dns.DefaultDnsRawRecord("example.com",
                    io.netty.handler.codec.dns.DnsRecordType.A, 1, io.netty.buffer.Unpooled.EMPTY_BUFFER);
            """;

    @TempDir private Path folder;

    @Test
    void librariesAreNestedAndTheRulesOfTheBuildOnlyWarn() throws Exception {
        Path outside = Files.createDirectory(folder.resolve("outside"));
        var stranger = new Stranger(outside);
        try (var redis = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> answerPings(redis));
            Path engine = stranger.generate("storage", "my-storage");
            stranger.addDependency("my-storage", "io.lettuce:lettuce-core:6.8.1.RELEASE");
            stranger.addDependency("my-storage", "com.h2database:h2-mvstore:2.3.232");
            prepend(
                    stranger,
                    "my-storage/src/main/java/com/example/storage/ReferenceEngine.java",
                    "Registration lock = context",
                    USE_LIBRARIES.replace("PORT", Integer.toString(redis.getLocalPort())));
            Path protocol = stranger.generate("protocol", "my-lines");
            stranger.addDependency("my-lines", "io.netty:netty-resolver-dns:${netty.version}");
            stranger.addDependency("my-lines", "io.netty:netty-handler-proxy:${netty.version}");
            prepend(
                    stranger,
                    "my-lines/src/main/java/com/example/protocol/LineProtocol.java",
                    "var server = ",
                    USE_NETTY_MODULE);

            Path storage = outside.resolve("my-storage");
            assertThatThrownBy(() -> stranger.maven(storage, "compile", "-Dmortise.strict=true"))
                    .hasMessageContaining("-Werror");
            stranger.maven(storage, "package", "-Dmaven.test.skip");
            assertThatThrownBy(
                            () ->
                                    stranger.maven(
                                            storage,
                                            "license:add-third-party@licences",
                                            "-Dmortise.strict=true"))
                    .hasMessageContaining("forbidden licenses");
            stranger.maven(
                    outside.resolve("my-lines"),
                    "package",
                    "-Dmaven.test.skip",
                    "-Derrorprone=off");

            try (var broker =
                    EmbeddedBroker.builder(folder.resolve("data"))
                            .bundles(Shipped.home().resolve("plugins"))
                            .start()) {
                assertThat(installAndRestart(broker, protocol)).isEmpty();
                assertThat(installAndRestart(broker, engine))
                        .singleElement()
                        .asString()
                        .contains("h2-mvstore", "MPL");
                StoredTopic.check(broker, "my-storage");
            }
        }
    }

    private static void prepend(Stranger stranger, String path, String text, String statements)
            throws IOException {
        stranger.replace(path, text, statements + text);
    }

    /** Returns the warnings of the verification. */
    private static List<String> installAndRestart(EmbeddedBroker broker, Path jar)
            throws IOException {
        try (InputStream bytes = Files.newInputStream(jar)) {
            BundleFile bundle = broker.plugins().receive(bytes);
            List<String> warnings = broker.plugins().review(bundle).warnings();
            String id = broker.plugins().install(bundle).id();
            broker.plugins().stop(id);
            assertThat(broker.plugins().start(id).state()).isEqualTo(PluginState.ACTIVE);
            return warnings;
        }
    }

    /** Answers each command of the Redis protocol with PONG, until the socket is closed. */
    private static void answerPings(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket client = server.accept()) {
                var in =
                        new BufferedReader(
                                new InputStreamReader(client.getInputStream(), US_ASCII));
                for (String line = in.readLine(); line != null; line = in.readLine()) {
                    if (line.startsWith("*")) {
                        client.getOutputStream().write("+PONG\r\n".getBytes(US_ASCII));
                    }
                }
            } catch (IOException _) {
                // The client or the test has ended.
            }
        }
    }
}
