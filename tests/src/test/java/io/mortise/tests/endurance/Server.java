// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import io.mortise.connector.testing.MySqlServer;
import io.mortise.connector.testing.OtherSystem;
import io.mortise.connector.testing.OtherSystem.Mode;

import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The real servers, each with the modes in which it takes no writes. */
public enum Server {
    /** For a processor that uses only topics. */
    NONE,
    FILES,
    POSTGRES(Mode.READ_ONLY),
    MYSQL(Mode.READ_ONLY),
    MARIADB(Mode.READ_ONLY),
    MONGODB(Mode.READ_ONLY),
    REDIS(Mode.READ_ONLY, Mode.FULL),
    HTTP(Mode.READ_ONLY, Mode.FULL),
    OPENSEARCH(Mode.READ_ONLY, Mode.FULL),
    MOSQUITTO,
    RABBITMQ(Mode.FULL),
    KAFKA,
    PULSAR,
    MINIO,
    ICEBERG,
    ARTEMIS,
    ARTEMIS_AMQP,
    ACTIVEMQ,
    SFTP,
    FTP,
    SMTP,
    QUESTDB,
    CASSANDRA,
    VALKEY,
    VICTORIA_METRICS,
    MOTO,
    MOCK_LAMBDA,
    AZURITE,
    FIREBIRD,
    ELASTICSEARCH,
    HAPI_FHIR,
    TRINO;

    private final List<Mode> modes;

    Server(Mode... modes) {
        this.modes = List.of(modes);
    }

    List<Mode> modes() {
        return modes;
    }

    /** Starts a new one, which the caller closes. */
    public OtherSystem start(Path brokerData) throws Exception {
        Path beside = brokerData.resolveSibling("servers");
        return switch (this) {
            case NONE -> new NoSystem();
            case FILES -> new FolderSystem(brokerData.resolve("connector-file"));
            case POSTGRES -> SqlSystem.postgres();
            case MYSQL -> SqlSystem.of(MySqlServer.mysql());
            case MARIADB -> SqlSystem.of(MySqlServer.mariadb());
            case MONGODB -> ofModule("mongodb", "MongoSystem");
            case REDIS -> ofModule("redis", "RedisSystem");
            case HTTP -> ofModule("http", "HttpSystem");
            case OPENSEARCH -> ofModule("opensearch", "OpenSearchSystem");
            case MOSQUITTO -> ofModule("mqtt", "MqttSystem");
            case RABBITMQ -> new RabbitSystem();
            case KAFKA -> ofModule("kafka", "KafkaSystem");
            case PULSAR -> ofModule("pulsar", "PulsarSystem");
            case MINIO -> ofModule("s3", "S3System");
            case ICEBERG -> new IcebergSystem(brokerData);
            case ARTEMIS, ARTEMIS_AMQP -> JmsSystem.artemis(beside);
            case ACTIVEMQ -> JmsSystem.activeMq(beside);
            case SFTP -> FileServerSystem.sftp(beside);
            case FTP -> FileServerSystem.ftp(beside);
            case SMTP -> new SmtpSystem(beside);
            case QUESTDB -> new QuestDbSystem(beside);
            case CASSANDRA -> new CassandraSystem(beside);
            case VALKEY -> new ValkeySystem(beside);
            case VICTORIA_METRICS -> new VictoriaMetricsSystem(beside);
            case MOTO -> new MotoSystem(beside);
            case MOCK_LAMBDA -> new MockLambda();
            case AZURITE -> new AzuriteSystem(beside);
            case FIREBIRD -> new FirebirdSystem(beside);
            case ELASTICSEARCH -> new ElasticsearchSystem(beside);
            case HAPI_FHIR -> new FhirSystem(beside);
            case TRINO -> new TrinoSystem(beside);
        };
    }

    /**
     * Loads it from a connector's compiled tests. On this module's class path the connectors'
     * libraries would meet each other.
     */
    private static OtherSystem ofModule(String connector, String type) throws Exception {
        Path target =
                Path.of(
                        System.getProperty("mortise.root"),
                        "plugins/connector-" + connector,
                        "target");
        List<URL> path = new ArrayList<>();
        path.add(target.resolve("test-classes").toUri().toURL());
        path.add(target.resolve("classes").toUri().toURL());
        try (var jars = Files.newDirectoryStream(target.resolve("lib"), "*.jar")) {
            for (Path jar : jars) {
                path.add(jar.toUri().toURL());
            }
        }
        var loader = new URLClassLoader(path.toArray(URL[]::new), Server.class.getClassLoader());
        try {
            return loader.loadClass("io.mortise.connector." + connector + "." + type)
                    .asSubclass(OtherSystem.class)
                    .getConstructor()
                    .newInstance();
        } catch (InvocationTargetException failed) {
            throw failed.getCause() instanceof Exception cause ? cause : failed;
        }
    }
}
