// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultSaslConfig;
import com.rabbitmq.client.PossibleAuthenticationFailureException;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.tests.login.QuickPasswords;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Who comes in by a certificate, and how many of each may. */
class LoginTest {
    private static final char[] SECRET = "changeit".toCharArray();

    @TempDir Path data;

    @Test
    void aCertificateIsAName() throws Exception {
        KeyStore server = keys("server", "CN=localhost");
        KeyStore known = keys("known", "CN=press-7,O=Plant");
        KeyStore stranger = keys("stranger", "CN=press-8,O=Plant");
        write("server.crt", "CERTIFICATE", server.getCertificate("it").getEncoded());
        write("server.key", "PRIVATE KEY", server.getKey("it", SECRET).getEncoded());
        String both =
                pem("CERTIFICATE", known.getCertificate("it").getEncoded())
                        + pem("CERTIFICATE", stranger.getCertificate("it").getEncoded());
        Files.writeString(data.resolve("clients.crt"), both);
        EmbeddedBroker.Builder wanted =
                EmbeddedBroker.builder(data.resolve("data"))
                        .home(data)
                        .plugins("protocol-amqp", "storage-segment", "auth-builtin")
                        .users(
                                UsersFile.read(
                                        "users.yaml",
                                        """
                                        users:
                                          - name: CN=press-7,O=Plant
                                            password: nobody-knows
                                        rules:
                                          - principal: User:CN=press-7,O=Plant
                                            resource: EXCHANGE
                                            pattern: "*"
                                        """))
                        .config(
                                """
                                listeners:
                                  amqp:
                                    tls:
                                      certificate: server.crt
                                      key: server.key
                                      clients: clients.crt
                                """
                                        + QuickPasswords.CONFIG);
        try (AmqpBroker broker = AmqpBroker.start(wanted)) {
            try (Connection connection = external(broker, server, known).newConnection()) {
                AMQP.BasicProperties mine =
                        new AMQP.BasicProperties.Builder().userId("CN=press-7,O=Plant").build();
                Channel channel = connection.createChannel();
                channel.basicPublish("", "nowhere", mine, new byte[0]);
                channel.close(); // the name was right
            }
            for (KeyStore other : new KeyStore[] {stranger, null}) {
                assertThatThrownBy(() -> external(broker, server, other).newConnection())
                        .isInstanceOf(PossibleAuthenticationFailureException.class)
                        .hasMessageContaining("ACCESS_REFUSED")
                        .hasMessageContaining("mechanism EXTERNAL");
            }
        }
    }

    private static ConnectionFactory external(AmqpBroker broker, KeyStore server, KeyStore client)
            throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("server", server.getCertificate("it"));
        TrustManagerFactory trust =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        KeyManagerFactory own =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        own.init(client == null ? trusted : client, SECRET);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own.getKeyManagers(), trust.getTrustManagers(), null);
        ConnectionFactory factory = broker.factory();
        factory.useSslProtocol(context);
        factory.setSaslConfig(DefaultSaslConfig.EXTERNAL);
        return factory;
    }

    /** A key and a certificate that it signed itself, made by the JDK's own tool. */
    private KeyStore keys(String name, String subject) throws Exception {
        Path file = data.resolve(name + ".p12");
        Path tool = Path.of(System.getProperty("java.home"), "bin", "keytool");
        Process made =
                new ProcessBuilder(
                                tool.toString(),
                                "-genkeypair",
                                "-alias",
                                "it",
                                "-keyalg",
                                "EC",
                                "-dname",
                                subject,
                                "-ext",
                                "san=ip:127.0.0.1",
                                "-keystore",
                                file.toString(),
                                "-storetype",
                                "PKCS12",
                                "-storepass",
                                new String(SECRET))
                        .redirectErrorStream(true)
                        .start();
        String said = new String(made.getInputStream().readAllBytes(), US_ASCII);
        assertThat(made.waitFor()).as(said).isZero();
        return KeyStore.getInstance(file.toFile(), SECRET);
    }

    private void write(String file, String what, byte[] bytes) throws Exception {
        Files.writeString(data.resolve(file), pem(what, bytes));
    }

    private static String pem(String what, byte[] bytes) {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
        return "-----BEGIN " + what + "-----\n" + text + "\n-----END " + what + "-----\n";
    }

    @Test
    void usersAndVirtualHostsHaveLimits() throws Exception {
        EmbeddedBroker.Builder wanted =
                AmqpBroker.builder(data)
                        .config(
                                """
                                plugins:
                                  protocol-amqp:
                                    maxConnectionsPerUser: 2
                                    maxChannelsPerUser: 3
                                """);
        try (AmqpBroker broker = AmqpBroker.start(wanted);
                Connection first = broker.connect()) {
            Connection second = broker.connect();
            assertThatThrownBy(broker::connect)
                    .rootCause()
                    .hasMessageContaining(
                            "NOT_ALLOWED - Connection refused for user 'guest': user connection"
                                    + " limit (2) is reached");
            first.createChannel();
            first.createChannel().close();
            first.createChannel();
            second.createChannel();
            assertThatThrownBy(second::createChannel)
                    .rootCause()
                    .hasMessageContaining(
                            "number of channels opened for user 'guest' has reached the maximum"
                                    + " allowed user limit of (3)");
            try (Connection third = broker.connect()) { // the second is gone
                assertThat(third.createChannel()).isNotNull();
            }
        }
    }

    @Test
    void aVirtualHostHasALimit() throws Exception {
        EmbeddedBroker.Builder wanted =
                AmqpBroker.builder(data)
                        .config("plugins: {protocol-amqp: {maxConnectionsPerVirtualHost: 1}}");
        try (AmqpBroker broker = AmqpBroker.start(wanted);
                Connection first = broker.connect()) {
            assertThat(first.isOpen()).isTrue();
            assertThatThrownBy(broker::connect)
                    .rootCause()
                    .hasMessageContaining(
                            "access to vhost '/' refused for user 'guest': connection limit (1)"
                                    + " is reached");
        }
    }
}
