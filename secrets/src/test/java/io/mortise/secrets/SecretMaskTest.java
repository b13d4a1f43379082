// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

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
    @ValueSource(
            strings = {
                "T024BE7LD",
                "3k9xq2p",
                "bot123456:AAH-dqTcv_CH1vGWJxf",
                "0b6f2c1e-77aa-4e0b-9d3c-5a1f0e9b7c42",
                "xoxbQkzmWpLrTvNsYhGdFcJa"
            })
    void masksATokenInAPathOrQuery(String token) {
        for (String url :
                List.of(
                        "https://host/hooks/%s",
                        "POST wss://${env:HOST}/%s/sendMessage failed",
                        "http://host?id=%1$s&token=%1$s")) {
            assertThat(SecretMask.mask(url.formatted(token))).isEqualTo(url.formatted("***"));
            assertThat(SecretMask.secretsIn(url.formatted(token))).containsOnly(token);
            assertThat(SecretMask.secretsIn(url.formatted("***"))).containsOnly("***");
        }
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
                "http://a1b2c3d4e5.example/v2/models/resnet50/infer?db=shop%2Forders",
                "https://host/hooks/${file:hooks/T024BE7LD}",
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

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "https://ntfy.example/correct-horse | https://ntfy.example/***",
                "http://a:b@${env:HOST}?room=blue | http://a:***@${env:HOST}/***",
                "wss://host/correct/horse | wss://host/***",
                "http://host/horse/${file:hooks/a} | http://host/***/${file:hooks/a}",
                "http://host/horse?token=${env:T} | http://host/***?***=${env:T}",
                "http://host/horse${env:T}/send | http://host/***/***",
                "SELECT id, 'https://shop/horse' AS link | SELECT id, 'https://shop/***' AS link",
                "see http://a/horse?to=http://b/c | see http://a/***",
                "http://a:1/horse, http://b:2,https://c/x,y | http://a:1/***,"
                        + " http://b:2,https://c/***",
                "slack:alerts?webhookUrl=https://host/horse |"
                        + " slack:alerts?webhookUrl=https://host/***"
            })
    void masksTheWholeTargetOfEachUrlInASetting(String setting, String masked) {
        assertThat(SecretMask.maskSetting(setting)).isEqualTo(masked);
        assertThat(SecretMask.secretsIn(masked)).containsOnly("***");
        assertThat(SecretMask.hasMaskedPart(masked)).isTrue();
        assertThat(SecretMask.hasMaskedPart(setting)).isFalse();
    }

    @Test
    void recognizesAMaskThatFollowsAUrlWithoutAPath() {
        String masked = SecretMask.maskSetting("SELECT * FROM t WHERE a=\"http://host\" AND b/2>1");

        assertThat(masked).endsWith("***");
        assertThat(SecretMask.hasMaskedPart(masked)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://host:80",
                "http://host/",
                "http://a:9200,http://b:9200/",
                "http://host/${file:hooks/a}",
                "${env:URL}",
                "SELECT id, 'https://shop/' AS link FROM orders"
            })
    void leavesASettingWithoutAWrittenTarget(String setting) {
        assertThat(SecretMask.maskSetting(setting)).isEqualTo(setting);
    }
}
