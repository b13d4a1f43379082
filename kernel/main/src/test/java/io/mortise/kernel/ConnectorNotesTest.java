// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.ConnectorPut;
import io.mortise.kernel.metadata.MetadataRecord.UserPut;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

final class ConnectorNotesTest {
    private static MetadataRecord connector(
            String name, String plugin, Map<String, String> settings) {
        return new ConnectorPut(
                name, "default", "connector-" + plugin, List.of("t"), settings, false);
    }

    private static List<String> notes(MetadataRecord... records) {
        return ConnectorNotes.of(
                Metadata.after(MetadataImage.EMPTY, Metadata.Change.of(List.of(records))));
    }

    @Test
    void namesTheConnectorsThatWillBeRefused() {
        assertThat(
                        notes(
                                connector("a", "jdbc", Map.of("connection.password", "$PIN")),
                                connector("b", "mqtt", Map.of("url", "tcp://u:pin@host")),
                                connector(
                                        "c",
                                        "http",
                                        Map.of("url", "http://u:pin@host", "authorization", "x")),
                                connector("d", "http", Map.of("url", "http://u:pin@host")),
                                connector(
                                        "e",
                                        "jdbc",
                                        Map.of(
                                                "connection.password",
                                                "${env:PIN}",
                                                "table",
                                                "${topic}"))))
                .containsExactly(
                        "connector 'a' will be refused if connection.password is a secret, because"
                                + " its value is a placeholder",
                        "connector 'b' will be refused, because the login in its url is not used",
                        "connector 'c' will be refused, because the login in its url is not used");
    }

    @Test
    void namesAConnectorWithoutAnAuthorWhereRulesApply() {
        assertThat(notes(connector("a", "copy", Map.of()), new UserPut("default", "ann", "x")))
                .singleElement()
                .asString()
                .startsWith("connector 'a' has no author");
    }

    @Test
    void namesAQueryWhoseGroupsShareAHistory() {
        assertThat(
                        notes(
                                query(
                                        "a",
                                        "sum(LAG (payload.n)) FROM input GROUP BY payload.meter"),
                                query("b", "sum(lag(payload.n)) FROM input GROUP BY key"),
                                query(
                                        "c",
                                        "sum(lag(payload.n) OVER ()) FROM input GROUP BY"
                                                + " payload.meter"),
                                query("d", "lag(payload.n) FROM input")))
                .singleElement()
                .asString()
                .startsWith("connector 'a' will fail")
                .contains("PARTITION BY");
    }

    @Test
    void namesAKameletWithoutAGuarantee() {
        assertThat(
                        notes(
                                connector("a", "kafka-connect", Map.of("type", "slack-sink")),
                                connector("b", "kafka-connect", Map.of("type", "sftp-sink")),
                                connector(
                                        "c",
                                        "kafka-connect",
                                        Map.of(
                                                "type",
                                                "slack-sink",
                                                "errors.loss.accepted",
                                                "true"))))
                .singleElement()
                .asString()
                .startsWith("connector 'a' will fail until an update sets errors.loss.accepted");
    }

    private static MetadataRecord query(String name, String selection) {
        return connector(name, "sql", Map.of("sql", "SELECT " + selection));
    }
}
