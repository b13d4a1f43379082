// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static io.mortise.tests.login.AuthenticatorHost.logIn;
import static io.mortise.tests.login.AuthenticatorHost.poll;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.listener.InMemoryListenerConfig;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSimpleBindRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryOperationInterceptor;
import com.unboundid.ldap.sdk.OperationType;
import com.unboundid.ldap.sdk.SimpleBindRequest;

import io.mortise.auth.ldap.LdapAuth;
import io.mortise.spi.RefusedException;
import io.mortise.spi.security.Authenticator;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.util.Map;
import java.util.Set;

/** The names of a service account in Active Directory, which OpenLDAP refuses in a bind. */
class LdapBindNamesTest {
    private static final String SERVICE = "cn=svc,dc=corp";
    private static InMemoryDirectoryServer server;
    private final AuthenticatorHost host = new AuthenticatorHost("auth-ldap", new LdapAuth());

    /** Resolves the logon names of the service account to its DN. */
    private static final class LogonNames extends InMemoryOperationInterceptor {
        @Override
        public void processSimpleBindRequest(InMemoryInterceptedSimpleBindRequest bind) {
            SimpleBindRequest request = bind.getRequest();
            if (Set.of("svc@corp.example", "CORP\\svc").contains(request.getBindDN())) {
                bind.setRequest(new SimpleBindRequest(SERVICE, request.getPassword().getValue()));
            }
        }
    }

    @BeforeAll
    static void start() throws Exception {
        var config = new InMemoryDirectoryServerConfig("dc=corp");
        config.setListenerConfigs(
                InMemoryListenerConfig.createLDAPConfig(
                        "ldap", InetAddress.getByName("127.0.0.1"), 0, null));
        config.setSchema(null);
        config.setAuthenticationRequiredOperationTypes(OperationType.SEARCH);
        config.addInMemoryOperationInterceptor(new LogonNames());
        server = new InMemoryDirectoryServer(config);
        server.add("dn: dc=corp", "objectClass: domain");
        server.add("dn: " + SERVICE, "objectClass: user", "userPassword: reader");
        server.add(
                "dn: cn=Ann Lee,dc=corp",
                "objectClass: user",
                "sAMAccountName: ann",
                "memberOf: cn=staff,dc=corp",
                "userPassword: secret");
        server.startListening();
    }

    @AfterEach
    void closeAuthenticators() {
        host.close();
    }

    @AfterAll
    static void stop() {
        server.shutDown(true);
    }

    private Authenticator open(String bindDn, String password) throws Exception {
        return host.open(
                Map.of(
                        "servers", "ldap://127.0.0.1:" + server.getListenPort(),
                        "startTls", "false",
                        "bindDn", bindDn,
                        "bindPassword", password,
                        "userBase", "dc=corp",
                        "groupBase", "dc=corp",
                        "nameAttribute", "sAMAccountName",
                        "timeoutSeconds", "60"));
    }

    @ParameterizedTest
    @ValueSource(strings = {SERVICE, "svc@corp.example", "CORP\\svc"})
    void theServiceAccountBindsByItsName(String name) throws Exception {
        Authenticator ldap = open(name, "reader");

        assertThat(logIn(ldap, "ann", "secret")).isEqualTo("default/ann [staff]");
        assertThat(logIn(ldap, "ann", "wrong")).isEqualTo("BAD_CREDENTIALS");
        assertThat(poll(ldap, "default", "ann")).containsExactly("staff");
        assertThat(logIn(open(name, "wrong"), "ann", "secret")).isEqualTo("NOT_READY");
    }

    @ParameterizedTest
    @ValueSource(strings = {"svc", "svc@", "@corp.example", "CORP\\", "CORP\\\\svc", "cn=a@b,corp"})
    void otherNamesAreRefused(String name) {
        assertThatThrownBy(() -> open(name, "reader"))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("plugins.auth-ldap.bindDn is not a valid DN");
    }
}
