// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;

final class SettingsCheckTest {
    private static final List<Setting> KNOWN =
            List.of(
                    Setting.text("connection.url", "where the server is").need(),
                    Setting.text("connection.password", "of the user").hidden(),
                    Setting.integer("pin", "secret number").hidden(),
                    Setting.text("insert.mode", "").oneOf("insert", "UPSERT").orElse("UPSERT"),
                    Setting.list("pk.fields", "").onlyIf("insert.mode=upsert"),
                    Setting.flag("delete.enabled", "").onlyIf("insert.mode=upsert").orElse("false"),
                    Setting.integer("pause.ms", "").between(1, 60_000).orElse("10"),
                    Setting.list("days", "").oneOf("Mon", "Tue"),
                    Setting.text("header.*", "a header of each request"));

    private static final Map<String, String> URL = Map.of("connection.url", "x://y");

    private static Map<String, String> values(String... pairs) {
        SettingsCheck.Result result = check(pairs);
        assertThat(result.faults()).isEmpty();
        return result.settings().all();
    }

    private static String faults(String... pairs) {
        StringBuilder text = new StringBuilder();
        for (SettingFault fault : check(pairs).faults()) {
            text.append(fault.setting()).append(": ").append(fault.message()).append('\n');
        }
        return text.toString();
    }

    private static SettingsCheck.Result check(String... pairs) {
        var given = new java.util.HashMap<>(URL);
        for (int i = 0; i < pairs.length; i += 2) {
            given.put(pairs[i], pairs[i + 1]);
        }
        return SettingsCheck.check(KNOWN, given, Set.of());
    }

    @Test
    void fillsInDefaultsAndWritesValuesAsTheyAreDescribed() {
        assertThat(values())
                .containsExactlyInAnyOrderEntriesOf(
                        Map.of(
                                "connection.url", "x://y",
                                "insert.mode", "UPSERT",
                                "delete.enabled", "false",
                                "pause.ms", "10"));
        assertThat(
                        values(
                                "insert.mode", "Upsert ",
                                "delete.enabled", " TRUE",
                                "pause.ms", "5s",
                                "days", "mon, TUE",
                                "header.X-Token", "a=b "))
                .containsEntry("insert.mode", "UPSERT")
                .containsEntry("delete.enabled", "true")
                .containsEntry("pause.ms", "5000")
                .containsEntry("days", "Mon,Tue")
                .containsEntry("header.X-Token", "a=b ");
        assertThat(values("pause.ms", "5.0")).containsEntry("pause.ms", "5");
        assertThat(values("pause.ms", "", "insert.mode", " "))
                .containsEntry("pause.ms", "10")
                .containsEntry("insert.mode", "UPSERT");
    }

    @Test
    void namesSeveralFaultsAtOnceEachWithItsSetting() {
        assertThat(
                        faults(
                                "connection.url", " ",
                                "insert.mode", "upsrt",
                                "pk.fields", "id",
                                "pause.ms", "two",
                                "delete.enabled", "maybe"))
                .isEqualTo(
                        """
                        connection.url: is missing: where the server is
                        insert.mode: 'upsrt' is not allowed; allowed: insert, UPSERT
                        pause.ms: 'two' is not allowed; allowed: whole numbers from 1 to 60000\
                         (milliseconds, or as in 30s, 12h, 7d)
                        """);
        assertThat(faults("pause.ms", "60001")).contains("'60001' is not allowed");
        assertThat(faults("pause.ms", "1.5")).contains("'1.5' is not allowed");
        assertThat(faults("days", "Mon,Sun")).contains("'Sun' is not allowed; allowed: Mon, Tue");
    }

    @Test
    void refusesWhatHasNoMeaningUnderItsCondition() {
        assertThat(faults("insert.mode", "insert", "pk.fields", "id"))
                .isEqualTo("pk.fields: applies only if insert.mode is upsert; it is 'insert'\n");
        assertThat(values("insert.mode", "insert", "pk.fields", ""))
                .doesNotContainKeys("pk.fields", "delete.enabled");
    }

    @Test
    void findsTheNearestNameOfAnUnknownOne() {
        assertThat(faults("conection.url", "x"))
                .isEqualTo("conection.url: is not known; did you mean 'connection.url'?\n");
        assertThat(faults("headers.X-Token", "x")).contains("did you mean 'header.X-Token'?");
        assertThat(faults("connector.class", "x")).contains("the plugin name replaces it");
        assertThat(faults("zzz", "x")).contains("known: connection.url, ", "header.*");
    }

    @Test
    void hidesSecrets() {
        assertThat(faults("pin", "geheim7", "conection.password", "geheim7"))
                .contains("pin: the value (not shown) is not allowed", "conection.password")
                .doesNotContain("geheim7");
        assertThat(
                        SettingsCheck.check(
                                        KNOWN,
                                        Map.of("connection.url", "x", "pause.ms", "geheim7"),
                                        Set.of("pause.ms"))
                                .faults()
                                .toString())
                .contains("pause.ms", "the value (not shown)")
                .doesNotContain("geheim7");
    }
}
