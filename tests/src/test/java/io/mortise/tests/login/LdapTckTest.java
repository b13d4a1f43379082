// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.login;

import io.mortise.auth.ldap.LdapAuth;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.testing.security.AuthenticatorTck;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

@Tag("system")
class LdapTckTest extends AuthenticatorTck {
    private static final Account ANN = new Account("ann", "a long password of ann");
    private static Slapd slapd;

    @BeforeAll
    static void startDirectory(@TempDir Path folder) throws Exception {
        slapd = new Slapd(folder);
        slapd.addUser(ANN.name(), "acme", "staff");
        slapd.set(ANN.name(), "userPassword", ANN.password());
    }

    @AfterAll
    static void stopDirectory() throws Exception {
        slapd.close();
    }

    @Override
    protected Authenticator open() throws Exception {
        Map<String, String> settings =
                Map.of(
                        "servers", slapd.ldaps(),
                        "caCertificate", slapd.caCertificate(),
                        "bindDn", Slapd.SERVICE,
                        "bindPassword", Slapd.PASSWORD,
                        "userBase", Slapd.PEOPLE,
                        "groupBase", Slapd.GROUPS,
                        "timeoutSeconds", "60");
        return new LdapAuth().open(context(AuthenticatorHost.withDefaults("auth-ldap", settings)));
    }

    @Override
    protected Account account() {
        return ANN;
    }

    @Override
    protected List<String> secrets() {
        return List.of(Slapd.PASSWORD);
    }

    @Override
    protected void away() throws Exception {
        slapd.stop();
    }

    @Override
    protected void back() throws Exception {
        slapd.start();
    }
}
