// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.security.oauthbearer.internals.secured.HttpJwtRetriever;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;

import javax.security.auth.login.LoginException;

/** Connection settings, admin requests and error classification for the remote Kafka cluster. */
final class Cluster {
    private static final String CONNECTION = "Connection";
    private static final List<String> SHARED =
            List.of("bootstrap.servers", "security.protocol", "sasl.mechanism", "sasl.jaas.config");

    private Cluster() {}

    /**
     * Returns the connection settings, which have the same names as in Kafka.
     *
     * @param client "producer" or "consumer", the prefix for additional client settings
     */
    static List<Setting> settings(String client) {
        return List.of(
                Setting.text(
                                "bootstrap.servers",
                                "Comma-separated HOST:PORT addresses of brokers in the remote "
                                        + "cluster.")
                        .need()
                        .in(CONNECTION),
                Setting.text(
                                "security.protocol",
                                "Whether connections use TLS and SASL authentication.")
                        .oneOf("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL")
                        .orElse("PLAINTEXT")
                        .in(CONNECTION),
                Setting.text("sasl.mechanism", "The SASL authentication mechanism.")
                        .oneOf("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "GSSAPI")
                        .onlyIf("security.protocol=SASL_PLAINTEXT|SASL_SSL")
                        .in(CONNECTION),
                Setting.text(
                                "sasl.jaas.config",
                                "The JAAS configuration with the user name and password, as for"
                                        + " Kafka clients.")
                        .onlyIf("security.protocol=SASL_PLAINTEXT|SASL_SSL")
                        .hidden()
                        .in(CONNECTION),
                Setting.text("ssl.keystore.password", "The key store password.")
                        .hidden()
                        .in(CONNECTION),
                Setting.text("ssl.key.password", "The private key password.")
                        .hidden()
                        .in(CONNECTION),
                Setting.text("ssl.keystore.key", "The private key in PEM format.")
                        .hidden()
                        .in(CONNECTION),
                Setting.text("ssl.truststore.password", "The trust store password.")
                        .hidden()
                        .in(CONNECTION),
                Setting.text("ssl.*", "Additional TLS settings.").in(CONNECTION),
                Setting.text(client + ".*", "Additional settings for the Kafka " + client)
                        .in("Advanced"));
    }

    /** Returns the configuration for a Kafka client. */
    static Map<String, Object> config(Settings settings, String client) {
        Map<String, Object> config = new HashMap<>(settings.below(client + "."));
        for (String name : SHARED) {
            if (settings.has(name)) {
                config.put(name, settings.text(name));
            }
        }
        settings.below("ssl.")
                .forEach(
                        (name, value) -> {
                            if (!value.isEmpty()) {
                                config.put("ssl." + name, value);
                            }
                        });
        PemStores.removeCommentedBlocks(config);
        AnswerLimit.addTo(config);
        return config;
    }

    /**
     * Validates the client settings: none may be in {@code decided}, the settings that the
     * connector controls, and {@code check} must not throw a {@link ConfigException}.
     */
    static List<SettingFault> faults(
            Settings settings, String client, Set<String> decided, Runnable check) {
        List<SettingFault> faults = new ArrayList<>();
        for (String name : settings.below(client + ".").keySet()) {
            if (decided.contains(name)) {
                faults.add(
                        new SettingFault(
                                client + "." + name, "is controlled by the connector: remove it"));
            }
        }
        try {
            check.run();
        } catch (ConfigException e) {
            String message = String.valueOf(e.getMessage());
            String culprit =
                    settings.all().keySet().stream()
                            .filter(
                                    it ->
                                            message.contains(
                                                    it.replaceFirst("^" + client + "\\.", "")))
                            .max((a, b) -> Integer.compare(a.length(), b.length()))
                            .orElse("bootstrap.servers");
            faults.add(new SettingFault(culprit, "is rejected by the Kafka client"));
        }
        return faults;
    }

    /** Tests the connection by requesting the cluster's nodes. */
    static void test(Settings settings, String client) throws Exception {
        Map<String, Object> config = config(settings, client);
        config.put("default.api.timeout.ms", 10_000);
        config.put("request.timeout.ms", 5_000);
        try {
            ask(config, admin -> admin.describeCluster().nodes().get());
        } catch (Exception e) {
            throw explain(e);
        }
    }

    /** An operation on an admin client. */
    interface AdminOperation<T> {
        T ask(Admin admin) throws Exception;
    }

    /**
     * Runs an operation on a new admin client, then closes it without awaiting pending requests.
     */
    static <T> T ask(Map<String, Object> config, AdminOperation<T> question) throws Exception {
        Admin admin = Admin.create(config);
        try {
            return question.ask(admin);
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    /**
     * Converts a client failure to the retriable or permanent exception to report to the broker.
     */
    static Exception explain(Exception failure) {
        Throwable cause = failure;
        // A plain KafkaException only says that a transaction or a constructor has failed.
        while ((cause instanceof ExecutionException || cause.getClass() == KafkaException.class)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof InterruptException || cause instanceof InterruptedException) {
            return new InterruptedException();
        }
        // The clients' constructors resolve the names, and report a failure as a wrong setting.
        if (cause instanceof ConfigException
                && String.valueOf(cause.getMessage()).contains("No resolvable bootstrap urls")) {
            return new RetriableException(
                    "the other cluster: no host name in bootstrap.servers can be resolved", cause);
        }
        // A new client requests its OAuth token. JAAS reports a failure as a printed stack trace.
        String trace = cause instanceof LoginException ? String.valueOf(cause.getMessage()) : "";
        if (trace.contains(HttpJwtRetriever.class.getName())) {
            String reason = trace.lines().findFirst().orElseThrow();
            return new RetriableException(
                    "the token endpoint: " + reason.replaceFirst("^([\\w.]+Exception: )+", ""),
                    cause);
        }
        String message = "the other cluster: " + cause.getMessage();
        if (message.contains("with type TRANSACTION")) {
            message += "; set transactions=false if the cluster does not support transactions";
        }
        // The task's own producer is also fenced when a transaction times out, and its id expires
        // after days without records.
        boolean retriable =
                cause instanceof org.apache.kafka.common.errors.RetriableException
                        || cause instanceof InvalidTxnStateException
                        || cause instanceof InvalidPidMappingException
                        || cause instanceof ProducerFencedException
                        || cause instanceof TransactionAbortableException
                        || cause instanceof InvalidProducerEpochException;
        return retriable
                ? new RetriableException(message, cause)
                : new IllegalStateException(message, cause);
    }
}
