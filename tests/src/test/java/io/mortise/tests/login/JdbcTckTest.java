// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import io.mortise.auth.jdbc.JdbcAuth;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.testing.security.AuthenticatorTck;
import io.mortise.tests.login.UserDatabase.Kind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;

@Tag("system")
@ParameterizedClass
@EnumSource(Kind.class)
class JdbcTckTest extends AuthenticatorTck {
    private static final Account ANN = new Account("ann", "secret");
    private static UserDatabase database;

    @Parameter Kind kind;

    @BeforeParameterizedClassInvocation
    static void startServer(Kind kind) throws Exception {
        database = UserDatabase.create(kind);
        database.addUser(ANN.name(), "acme", "staff");
    }

    @AfterParameterizedClassInvocation
    static void stopServer() throws Exception {
        database.close();
    }

    @Override
    protected Authenticator open() throws Exception {
        return new JdbcAuth()
                .open(context(AuthenticatorHost.withDefaults("auth-jdbc", database.settings())));
    }

    @Override
    protected Account account() {
        return ANN;
    }

    @Override
    protected List<String> secrets() {
        return List.of(UserDatabase.ACCOUNT_PASSWORD, UserDatabase.HASH);
    }

    @Override
    protected void away() throws Exception {
        database.stop();
    }

    @Override
    protected void back() throws Exception {
        database.start();
    }
}
