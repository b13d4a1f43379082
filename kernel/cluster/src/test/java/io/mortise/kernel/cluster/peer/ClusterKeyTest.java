// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.peer;

import static io.mortise.kernel.cluster.peer.TestKeys.FIRST;
import static io.mortise.kernel.cluster.peer.TestKeys.SECOND;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.RefusedException;

import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.channel.embedded.EmbeddedChannel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;

import javax.net.ssl.SSLException;

final class ClusterKeyTest {
    private static final String CERTIFICATE = "-----BEGIN CERTIFICATE";

    @TempDir private Path directory;

    @Test
    void toleratesAByteOrderMarkAndCrLf() throws Exception {
        assertThat(TestKeys.load(directory, "\uFEFF" + FIRST.replace("\n", "\r\n"))).isNotNull();
    }

    @Test
    void doesNotTrustACertificateWhoseKeyIsCommentedOut() throws Exception {
        int certificate = SECOND.indexOf(CERTIFICATE);
        String withdrawn =
                SECOND.substring(0, certificate).replaceAll("(?m)^", "# ")
                        + SECOND.substring(certificate);

        assertThat(TestKeys.load(directory, FIRST + SECOND).fingerprints()).hasSize(2);
        assertThat(TestKeys.load(directory, FIRST + withdrawn).fingerprints()).hasSize(1);
    }

    @Test
    void refusesAMissingFile() {
        Path file = directory.resolve("none.key");
        assertThatThrownBy(() -> ClusterKey.load(file))
                .isInstanceOf(RefusedException.class)
                .hasMessageContainingAll(
                        "cluster.key: there is no file " + file, "mortise cluster key");
    }

    @Test
    void refusesInvalidFiles() {
        String otherCertificate = SECOND.substring(SECOND.indexOf(CERTIFICATE));
        refused("", "must be PEM text");
        refused(FIRST.substring(0, FIRST.length() - 60), "ends before the line");
        refused(otherCertificate, "BEGIN PRIVATE KEY");
        refused(
                FIRST.substring(0, FIRST.indexOf(CERTIFICATE)) + otherCertificate,
                "does not hold the key of its certificate");
    }

    private void refused(String pem, String cause) {
        assertThatThrownBy(() -> TestKeys.load(directory, pem))
                .isInstanceOf(RefusedException.class)
                .hasMessageContainingAll(
                        "cluster.key", directory.toString(), cause, "mortise cluster key");
    }

    @ParameterizedTest
    @EnumSource(names = {"JDK", "OPENSSL"})
    void authenticatesBothSidesWithTheTlsOfRatis(SslProvider provider) throws Exception {

        ClusterKey key = TestKeys.load(directory, FIRST);
        ClusterKey other = TestKeys.load(directory, SECOND);
        assertThat(handshake(provider, key, key)).isTrue();
        assertThatThrownBy(() -> handshake(provider, key, other))
                .hasRootCauseMessage("the peer has a different cluster.key");
    }

    /** The client trusts the server in any case, so only the server can refuse. */
    private static boolean handshake(
            SslProvider provider, ClusterKey serverKey, ClusterKey clientKey) throws SSLException {
        SslHandler serverTls =
                SslContextBuilder.forServer(serverKey.keyManager())
                        .trustManager(serverKey.trustManager())
                        .clientAuth(ClientAuth.REQUIRE)
                        .sslProvider(provider)
                        .build()
                        .newHandler(ByteBufAllocator.DEFAULT);
        SslHandler clientTls =
                SslContextBuilder.forClient()
                        .keyManager(clientKey.keyManager())
                        .trustManager(serverKey.trustManager())
                        .sslProvider(provider)
                        .build()
                        .newHandler(ByteBufAllocator.DEFAULT, "node0.example", 9100);
        var server = new EmbeddedChannel(serverTls);
        var client = new EmbeddedChannel(clientTls);
        try {
            for (int round = 0; round < 4; round++) {
                transfer(client, server);
                transfer(server, client);
            }
            return serverTls.handshakeFuture().isSuccess()
                    && clientTls.handshakeFuture().isSuccess();
        } finally {
            client.finishAndReleaseAll();
            server.finishAndReleaseAll();
        }
    }

    private static void transfer(EmbeddedChannel from, EmbeddedChannel to) {
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }
}
