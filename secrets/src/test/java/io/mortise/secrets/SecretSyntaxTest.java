// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.secrets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

final class SecretSyntaxTest {
    private static final SecretSyntax.Scope ECHO =
            (scheme, name) -> scheme.equals("env") ? name : null;

    @Test
    void resolvesOnlyAWholeReferenceOfTheScope() throws IOException {
        assertThat(SecretSyntax.resolve("${env:pin\r\n}", ECHO)).isEqualTo("pin");
        assertThat(SecretSyntax.resolve("a${env:pin}", ECHO)).isNull();
        assertThat(SecretSyntax.resolve("${vault:pin}", ECHO)).isNull();
        assertThatThrownBy(() -> SecretSyntax.resolve("${env:}", ECHO))
                .hasMessageContaining("is empty");
    }

    @Test
    void resolvesReferencesInsideATextAndLeavesOtherPlaceholders() throws IOException {
        Map<String, String> resolved = new HashMap<>();

        assertThat(SecretSyntax.resolveInside("${date:y}-${env:$1}-${topic}", ECHO, resolved::put))
                .isEqualTo("${date:y}-$1-${topic}");
        assertThat(resolved).isEqualTo(Map.of("$1", "${env:$1}"));
    }

    @Test
    void aVariableIsAPlaceholderOnlyAsTheWholeValue() {
        assertThat(List.of("$PIN", "$(PIN)", "${PIN}", "%PIN%", "{{ pin }}", "a${env:PIN}"))
                .allMatch(SecretSyntax::isPlaceholder);
        assertThat(List.of("pa$PIN", "$PIN!", "$2y$10$abc")).noneMatch(SecretSyntax::isPlaceholder);
    }
}
