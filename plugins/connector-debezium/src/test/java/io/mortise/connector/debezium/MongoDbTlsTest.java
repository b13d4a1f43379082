// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.debezium.Pipelines.Store;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.SharedServer;
import io.mortise.connector.testing.TlsCheck;

import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Change capture reaches MongoDB by TLS with a trust store of the user's. */
@Tag("deep")
class MongoDbTlsTest {
    @RegisterExtension
    static final SharedServer<Pipelines> SHARED =
            new SharedServer<>(Pipelines.class, Pipelines::new);

    private final Pipelines pipelines = SHARED.server();

    @AfterEach
    void deleteConnectors() throws Exception {
        pipelines.deleteConnectors();
    }

    private String capture(String collection, TlsCheck server, TlsCheck trusted) throws Exception {
        pipelines.mongo().collection(collection).insertOne(BsonDocument.parse("{_id: 1}"));
        return pipelines.capture(
                Store.MONGODB,
                collection,
                "mongodb.connection.string=mongodb://localhost:"
                        + server.port()
                        + "/?directConnection=true",
                "mongodb.server.selection.timeout.ms=3000",
                "mongodb.ssl.enabled=true",
                "mongodb.ssl.truststore=" + trusted.key().resolveSibling("store"),
                "mongodb.ssl.truststore.password=test");
    }

    @Test
    void verifiesTheCertificate() throws Exception {
        int port = Integer.parseInt(pipelines.mongo().uri().replaceAll(".*:(\\d+)/.*", "$1"));
        try (var tls = new TlsCheck(port);
                var other = new TlsCheck(port)) {
            assertThat(pipelines.broker.read(capture("trusted", tls, tls), 1).getFirst().value())
                    .isEqualTo("{\"_id\": 1}");
            capture("untrusted", tls, other);
            ConnectorBroker.await(
                    () -> pipelines.broker.status("untrusted").toString().contains("PKIX"),
                    () -> "the certificate of another server is not refused");
        }
    }
}
