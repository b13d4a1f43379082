// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SecretMaskTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://shop:hunter2@host:80/in",
                "https://hunter2@host/in",
                "redis://:hunter2@host",
                "amqp://a:hunter2@one,amqp://a:hunter2@two",
                "amqp://${env:USER}:hunter2@host",
                "http://host/in?token=hunter2&x=1",
                "http://host/in?a=b&api_key=hunter2&sig=hunter2",
                "jdbc:postgresql://host/shop?user=shop&sslpassword=hunter2",
                "jdbc:sqlserver://host;user=sa;Password={hunter2};encrypt=true",
                "jdbc:oracle:thin:shop/hunter2@host:1521/x",
                "PlainLoginModule required username=\"a\" password=\"hunter2\";"
            })
    void masksOnlyTheSecret(String text) {
        assertThat(SecretMask.mask(text)).isEqualTo(text.replace("hunter2", "***"));
        assertThat(SecretMask.secretsIn(text)).containsOnly("hunter2");
        assertThat(SecretMask.secretsIn(SecretMask.mask(text))).containsOnly("***");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a@b", "a:b", "a%2Fb"})
    void masksAWholePasswordWithSeparators(String password) {
        assertThat(SecretMask.mask("tcp://u:" + password + "@host")).isEqualTo("tcp://u:***@host");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://host:8080/users/a@b",
                "sftp://shop@host",
                "amqp://${env:USER}:${file:pin}@host",
                "jdbc:postgresql://db/shop?password=${file:db.properties:password}&ssl=true",
                "module required password=\"${env:PIN}\";",
                "jdbc:mysql://db/shop?password=&allowPublicKeyRetrieval=true",
                "SELECT * FROM a JOIN b ON a.token=b.token"
            })
    void leavesReferencesAndOtherText(String text) {
        assertThat(SecretMask.mask(text)).isEqualTo(text);
    }
}
