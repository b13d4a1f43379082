// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jdbc;

import static io.mortise.auth.jdbc.Query.Placeholder.CLIENTID;
import static io.mortise.auth.jdbc.Query.Placeholder.PASSWORD;
import static io.mortise.auth.jdbc.Query.Placeholder.PEERHOST;
import static io.mortise.auth.jdbc.Query.Placeholder.USERNAME;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

class QueryTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void placeholdersBecomeParametersWithOrWithoutQuotes(boolean mySql) {
        String template = "f(${username}, '${clientid}', \"${peerhost}\",${password},${username})";
        assertThat(Query.parse(template, mySql))
                .isEqualTo(
                        new Query(
                                "f(?, ?, ?,?,?)",
                                List.of(USERNAME, CLIENTID, PEERHOST, PASSWORD, USERNAME)));
    }

    @Test
    void literalsAndCommentsAreKept() {
        String postgres = "'it''s?' \"a'?\" '\\' a ?? b /* ${password}\n? */ -- it's ${clientid}\n";
        assertThat(Query.parse(postgres + "'${username}'", false))
                .isEqualTo(new Query(postgres + "?", List.of(USERNAME)));
        String mySql = "'it\\'s?' `a'?` \"\\\"?\" ";
        assertThat(Query.parse(mySql + "'${username}'", true))
                .isEqualTo(new Query(mySql + "?", List.of(USERNAME)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a = 'dev-${username}' | inside a longer quoted text",
                "a = '${username}-${clientid}' | inside a longer quoted text",
                "a = '${username}''s' | inside a longer quoted text",
                "a = ? | has a '?'",
                "a = ${user} | use one of [${username}, ${clientid}, ${password}, ${peerhost},"
            })
    void refusesWhatCannotBeBound(String template, String message) {
        assertThatThrownBy(() -> Query.parse(template, false))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "select password_hash, salt from t where username = ${username} | true",
                "SELECT u.name AS UserName, password_hash FROM t u | false",
                "SELECT * FROM t | false",
                "SELECT substring(h FROM 2) AS password_hash, username FROM t | false",
                "CALL find(${username}) | false"
            })
    void onlyAPlainColumnListEvidentlyLacksAColumn(String template, boolean lacks) {
        assertThat(Query.parse(template, false).evidentlyLacks("username")).isEqualTo(lacks);
    }
}
