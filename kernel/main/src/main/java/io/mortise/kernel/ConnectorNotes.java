// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.secrets.SecretMask;
import io.mortise.secrets.SecretSyntax;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Names the stored connectors that an operator should review before data of 0.9.0 is upgraded. No
 * plugin runs at that time, so a secret setting is recognized by its name.
 */
final class ConnectorNotes {
    private static final int MAX_NOTES = 1_000;
    private static final Pattern SECRET_NAME =
            Pattern.compile(
                    "(?i)pass|secret|token|credential|authorization|jaas|(access|api|private|account|ssl)[-_.]?key");
    private static final Pattern RESOLVED = Pattern.compile("\\$\\{(env|file):");

    private static final Pattern HISTORY_CALL =
            Pattern.compile("(?i)\\b(lag|latest|changed)\\s*\\(");
    private static final Pattern OVER = Pattern.compile("(?i)\\bover\\s*\\(");
    private static final Pattern GROUPS_OTHER_THAN_KEY =
            Pattern.compile("(?i)\\bgroup\\s+by\\b(?!\\s+key\\s*(having\\b|;|$))");

    /** The types of the Kamelets of 0.9.0 that have the guarantee {@code NONE}. */
    private static final Pattern UNTESTED_KAMELET =
            Pattern.compile(
                    "(aws-lambda|aws-redshift|azure-eventhubs|couchbase|google-pubsub|ibm-mq|infinispan|salesforce|sap-hana|slack|snowflake|telegram)-sink");

    private ConnectorNotes() {}

    /** Returns one sentence for each finding, sorted by connector. None contains a secret. */
    static List<String> of(MetadataImage image) {
        boolean hasAccessControl = !image.users().isEmpty() || !image.rules().isEmpty();
        return image.connectors().values().stream()
                .sorted(Comparator.comparing(ConnectorDefinition::name))
                .flatMap(
                        it ->
                                of(it, hasAccessControl).stream()
                                        .map(note -> "connector '" + it.name() + "' " + note))
                .limit(MAX_NOTES)
                .toList();
    }

    private static List<String> of(ConnectorDefinition connector, boolean hasAccessControl) {
        List<String> notes = new ArrayList<>();
        new TreeMap<>(connector.settings())
                .forEach(
                        (name, value) -> {
                            if (SECRET_NAME.matcher(name).find()
                                    && SecretSyntax.isPlaceholder(value)
                                    && !RESOLVED.matcher(value).find()) {
                                notes.add(
                                        "will be refused if %s is a secret, because its value is a placeholder"
                                                .formatted(name));
                            } else if (SecretMask.hasMaskedPart(value)) {
                                notes.add(
                                        "will be refused, because %s contains a masked secret"
                                                .formatted(name));
                            }
                        });
        if (hasUnusedLogin(connector)) {
            notes.add("will be refused, because the login in its url is not used");
        }
        if (mayMixHistories(connector)) {
            notes.add(
                    "will fail unless the key determines its groups: add OVER (PARTITION BY ...) to"
                            + " lag, latest and changed");
        }
        if (lacksLossConfirmation(connector)) {
            notes.add(
                    "will fail until an update sets errors.loss.accepted to true, because it may"
                            + " lose or repeat records");
        }
        if (hasAccessControl) {
            notes.add("has no author, so no access rule can stop it until an update adopts it");
        }
        return notes;
    }

    private static boolean lacksLossConfirmation(ConnectorDefinition connector) {
        Map<String, String> settings = connector.settings();
        return connector.plugin().equals("connector-kafka-connect")
                && UNTESTED_KAMELET.matcher(settings.getOrDefault("type", "")).matches()
                && !Boolean.parseBoolean(settings.get("errors.loss.accepted"));
    }

    private static boolean mayMixHistories(ConnectorDefinition connector) {
        String sql = connector.settings().getOrDefault("sql", "");
        return connector.plugin().equals("connector-sql")
                && GROUPS_OTHER_THAN_KEY.matcher(sql).find()
                && HISTORY_CALL.matcher(sql).results().count()
                        > OVER.matcher(sql).results().count();
    }

    private static boolean hasUnusedLogin(ConnectorDefinition connector) {
        Map<String, String> settings = connector.settings();
        String url = settings.getOrDefault("url", "");
        return switch (connector.plugin()) {
            case "connector-mqtt" -> url.matches("(?is)(tcp|ssl)://[^/]*@.*");
            case "connector-http" ->
                    url.matches("(?is)https?://[^/?#]*@.*")
                            && settings.keySet().stream()
                                    .anyMatch(it -> it.matches("(?i)(header\\.)?authorization"));
            default -> false;
        };
    }
}
