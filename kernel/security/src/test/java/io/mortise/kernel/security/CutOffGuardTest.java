// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.config.ConfigException;
import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.config.UsersFileMode;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayList;
import java.util.List;

final class CutOffGuardTest {
    private static final String ANN =
            """
            users:
              - name: ann
                credential: x
                groups:
                  - staff
                  - guests
            """;
    private static final String RULES =
            """
            rules:
              - principal: User:ann
                pattern: plant/line/#
                operation: read
              - principal: Group:staff
                pattern: office
              - effect: deny
                principal: Group:guests
                pattern: office/pay
              - principal: User:ann
                pattern: plant/line/secret
                effect: deny
                operation: read
              - principal: User:ann
                pattern: vault
                host: 10.0.0.1
            """;
    private static final List<String> TOPICS =
            List.of("plant", "plant/line", "plant/line/secret", "office", "office/pay", "vault");

    @ParameterizedTest
    @EnumSource
    void noCutGivesARight(UsersFileMode mode) throws Exception {
        for (String whole : List.of(ANN + RULES + "...", RULES + ANN + "...")) {
            for (int length = 0; length < whole.length(); length++) {
                String cut = whole.substring(0, length);
                if (!isValid(cut) || !cut.contains("credential: x")) {
                    continue;
                }
                try (var broker = new ImportFixture()) {
                    List<String> before = start(broker, mode, whole);

                    assertThat(start(broker, mode, cut)).as(cut).isSubsetOf(before);
                    assertThat(start(broker, mode, cut)).as("again: " + cut).isSubsetOf(before);
                    assertThat(start(broker, mode, whole)).as("after " + cut).isEqualTo(before);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void theEndMarkerLiftsWhatWasKept(UsersFileMode mode) throws Exception {
        String wider = ANN + "rules:\n  - {principal: 'User:ann', pattern: plant/line/#}\n";
        try (var broker = new ImportFixture()) {
            start(broker, mode, ANN + RULES);

            assertThat(start(broker, mode, wider)).containsExactly("READ plant/line");
            assertThat(start(broker, mode, wider + "...\r\n"))
                    .containsExactly(
                            "READ plant/line",
                            "WRITE plant/line",
                            "READ plant/line/secret",
                            "WRITE plant/line/secret");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aUserThatLeavesAGroupWithDenialsLosesItsRights(UsersFileMode mode) throws Exception {
        String rules =
                """
                rules:
                  - {principal: 'Group:staff', pattern: office}
                  - {principal: 'Group:staff', pattern: office/pay, effect: deny}
                """;
        try (var broker = new ImportFixture()) {
            assertThat(start(broker, mode, rules + ANN)).contains("READ office");

            assertThat(start(broker, mode, rules + "users: [{name: ann, credential: x}]"))
                    .isEmpty();
        }
    }

    private static boolean isValid(String text) {
        try {
            UsersFile.read("users.yaml", text);
            return true;
        } catch (ConfigException e) {
            return false;
        }
    }

    /** Imports a file, and returns what ann may do afterwards. */
    private static List<String> start(ImportFixture broker, UsersFileMode mode, String text)
            throws ConfigException {
        UsersFile file = UsersFile.read("users.yaml", text);
        switch (mode) {
            case ADDITIVE -> broker.imports.applyEdits(file, null);
            case AUTHORITATIVE -> broker.imports.replaceAll(file, null);
        }
        List<String> rights = new ArrayList<>();
        for (String topic : TOPICS) {
            for (Operation operation : List.of(Operation.READ, Operation.WRITE)) {
                if (broker.security.allowed(
                        SecurityFixture.ANN, "h", operation, ResourceType.TOPIC, topic)) {
                    rights.add(operation + " " + topic);
                }
            }
        }
        return rights;
    }
}
