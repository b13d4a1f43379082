// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static io.mortise.tests.login.AuthenticatorHost.logIn;
import static io.mortise.tests.login.AuthenticatorHost.poll;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.auth.ldap.LdapAuth;
import io.mortise.spi.RefusedException;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.GroupNames;
import io.mortise.spi.security.GroupSource;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The verdicts of auth-ldap against a real server. */
@Tag("system")
class LdapAuthenticatorTest {
    private static final String TEMPLATE = "uid={user}," + Slapd.PEOPLE;
    private static final String[] BY_TEMPLATE = {"userBase", "-", "userDn", TEMPLATE};
    private static final String[] WITHOUT_ACCOUNT = {
        "userBase", "-", "userDn", TEMPLATE, "bindDn", "-", "bindPassword", "-"
    };

    private static Slapd slapd;
    private final AuthenticatorHost host = new AuthenticatorHost("auth-ldap", new LdapAuth());

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        slapd = new Slapd(folder);
        slapd.addUser("ann", "acme", "staff", "night, late", "*");
        slapd.join("ann", "cn=elsewhere,dc=example");
    }

    @AfterEach
    void closeAuthenticators() {
        host.close();
    }

    @AfterAll
    static void stop() throws Exception {
        slapd.close();
    }

    private Authenticator open(String... changes) throws Exception {
        return host.open(
                Map.of(
                        "servers",
                        slapd.ldaps(),
                        "caCertificate",
                        slapd.caCertificate(),
                        "bindDn",
                        Slapd.SERVICE,
                        "bindPassword",
                        Slapd.PASSWORD,
                        "userBase",
                        Slapd.PEOPLE,
                        "groupBase",
                        Slapd.GROUPS,
                        "timeoutSeconds",
                        "60"),
                changes);
    }

    private List<Authenticator> everyMode() throws Exception {
        return List.of(open(), open(BY_TEMPLATE), open(WITHOUT_ACCOUNT));
    }

    @Test
    void aUserGetsItsCanonicalNameAndTheValidGroupsBelowTheBase() throws Exception {
        List<Authenticator> all = new ArrayList<>(everyMode());
        all.add(open("groupFilter", "(member={dn})"));
        all.add(open("groupFilter", "(member=uid={user}," + Slapd.PEOPLE + ")"));
        for (Authenticator ldap : all) {
            assertThat(logIn(ldap, "ann", "wrong")).isEqualTo("BAD_CREDENTIALS");
            assertThat(logIn(ldap, " ANN ", "secret"))
                    .isEqualTo("default/ann [night, late, staff]");
        }
        assertThat(logIn(open("groupBase", "-", "tenant", "b"), "ann", "secret"))
                .isEqualTo("b/ann []");
    }

    @Test
    void abstainsOnlyIfTheNameIsKnownToBeMissing() throws Exception {
        assertThat(logIn(open(), "nobody", "secret")).isEqualTo("abstains");
        assertThat(logIn(open(BY_TEMPLATE), "nobody", "")).isEqualTo("abstains");
        assertThat(logIn(open(WITHOUT_ACCOUNT), "nobody", "secret")).isEqualTo("BAD_CREDENTIALS");
        assertThat(((GroupSource) open(WITHOUT_ACCOUNT)).canLookUpGroups()).isFalse();

        for (Authenticator misconfigured :
                List.of(
                        open("userBase", "ou=missing,dc=example"),
                        open("userBase", "-", "userDn", "uid={user},ou=missing,dc=example"),
                        open("groupBase", "ou=missing,dc=example", "groupFilter", "(member={dn})"),
                        open("groupBase", "ou=missing,dc=example"),
                        open("bindPassword", "wrong"),
                        open("bindDn", "-", "bindPassword", "-"))) {
            assertThat(logIn(misconfigured, "ann", "secret")).isEqualTo("NOT_READY");
            assertThatThrownBy(() -> poll(misconfigured, "default", "ann"))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void anEmptyOrOversizedPasswordIsNeverSent() throws Exception {
        slapd.addUser("eve", "acme");
        for (Authenticator ldap : everyMode()) {
            assertThat(logIn(ldap, "eve", "")).isEqualTo("BAD_CREDENTIALS");
            assertThat(logIn(ldap, "eve", (byte[]) null)).isEqualTo("BAD_CREDENTIALS");
            assertThat(logIn(ldap, "eve", "x".repeat(1_025))).isEqualTo("BAD_CREDENTIALS");
        }
        assertThat(slapd.binds("eve")).isZero();
        assertThat(logIn(open(), "eve", "secret")).isEqualTo("default/eve []");
        assertThat(slapd.binds("eve")).isOne();
    }

    @Test
    void aUserNameStaysText() throws Exception {
        String odd = "#a*(b)\\c,d=e+f\"$1{dn}ü";
        slapd.addUser(odd, "acme", "staff");
        List<Authenticator> all = new ArrayList<>(everyMode());
        all.add(open("groupFilter", "(|(member={dn})(cn={user}))"));
        for (Authenticator ldap : all) {
            assertThat(logIn(ldap, odd, "secret")).isEqualTo("default/" + odd + " [staff]");
            for (String name :
                    List.of(
                            "*",
                            "an*",
                            "ann)(uid=*",
                            "\\61nn",
                            "ann,ou=people",
                            "ann+cn=-",
                            "ann\0",
                            " ")) {
                assertThat(logIn(ldap, name, "secret"))
                        .as(name)
                        .isIn("abstains", "BAD_CREDENTIALS");
            }
        }
    }

    @Test
    void aNameMustIdentifyOneEntry() throws Exception {
        slapd.addUser("kim", "acme");
        slapd.addUser("lee", "acme");
        slapd.set("kim", "mail", "kim@example.org");
        slapd.set("kim", "uid", "alias", "kim");
        Authenticator byEither = open("userFilter", "(|(uid={user})(mail={user}))");
        assertThat(logIn(byEither, "kim@example.org", "secret")).isEqualTo("default/kim []");
        assertThat(logIn(byEither, "alias", "secret")).isEqualTo("default/kim []");
        assertThat(logIn(open("userFilter", "(mail={user})"), "kim@example.org", "secret"))
                .isEqualTo("BAD_CREDENTIALS");

        slapd.set("lee", "uid", "lee", "kim");

        assertThat(logIn(byEither, "kim", "secret")).isEqualTo("BAD_CREDENTIALS");
        assertThat(logIn(byEither, "kim@example.org", "secret")).isEqualTo("BAD_CREDENTIALS");
    }

    @Test
    void aPollNoticesChangedGroupsAndTenantsAndDisabledUsers() throws Exception {
        slapd.addUser("pat", "acme", "staff", "ops");
        Authenticator ldap =
                open("tenantAttribute", "o", "userFilter", "(&(uid={user})(!(title=disabled)))");
        assertThat(logIn(ldap, "pat", "secret")).isEqualTo("acme/pat [ops, staff]");

        slapd.leave("pat", "ops");
        assertThat(poll(ldap, "acme", "pat")).containsExactly("staff");

        for (String[] tenants : new String[][] {{}, {"a", "b"}, {"not valid"}}) {
            slapd.set("pat", "o", tenants);
            assertThat(logIn(ldap, "pat", "secret")).isEqualTo("BAD_CREDENTIALS");
            assertThat(poll(ldap, "acme", "pat")).isNull();
        }
        slapd.set("pat", "o", "other");
        assertThat(poll(ldap, "acme", "pat")).isNull();
        assertThat(poll(ldap, "other", "pat")).containsExactly("staff");

        slapd.set("pat", "title", "disabled");
        assertThat(poll(ldap, "other", "pat")).isNull();
    }

    @Test
    void tooManyGroupsRefuseTheLogin() throws Exception {
        String[] groups =
                IntStream.range(0, GroupNames.MAX_GROUPS)
                        .mapToObj(it -> "g" + it)
                        .toArray(String[]::new);
        slapd.addUser("max", "acme", groups);
        List<Authenticator> both = List.of(open(), open("groupFilter", "(member={dn})"));
        for (Authenticator ldap : both) {
            assertThat(poll(ldap, "default", "max")).containsExactlyInAnyOrder(groups);
        }
        slapd.join("max", "cn=staff," + Slapd.GROUPS);
        for (Authenticator ldap : both) {
            assertThat(logIn(ldap, "max", "secret")).isEqualTo("BAD_CREDENTIALS");
        }
    }

    @Test
    void tlsNeedsATrustedCertificateForTheHostName() throws Exception {
        long binds = slapd.logged(" BIND ");
        for (String url : List.of(slapd.ldaps(), slapd.ldap())) {
            assertThat(logIn(open("servers", url, "caCertificate", "-"), "ann", "secret"))
                    .isEqualTo("NOT_READY");
        }
        for (String url : List.of(slapd.ldaps("127.0.0.2"), slapd.ldap("127.0.0.2"))) {
            assertThatThrownBy(() -> poll(open("servers", url), "default", "ann"))
                    .hasMessageContaining("No subject alternative names matching");
        }
        assertThat(slapd.logged(" BIND ")).isEqualTo(binds);

        long plain = slapd.logged("bind_ssf=0 ssf=0");
        for (String url :
                List.of(slapd.ldaps("localhost"), slapd.ldap("localhost"), slapd.ldap())) {
            assertThat(logIn(open("servers", url), "ann", "secret")).startsWith("default/ann");
        }
        assertThat(slapd.logged("bind_ssf=0 ssf=0")).isEqualTo(plain);

        Authenticator unencrypted =
                open("servers", slapd.ldap(), "startTls", "false", "caCertificate", "-");
        assertThat(logIn(unencrypted, "ann", "secret")).startsWith("default/ann");
        assertThat(slapd.logged("bind_ssf=0 ssf=0")).isGreaterThan(plain);
    }

    @Test
    void survivesAFailedServerAndReusesConnections() throws Exception {
        Authenticator ldap = open("servers", slapd.ldaps("127.0.0.2") + ", " + slapd.ldaps());
        assertThat(logIn(ldap, "ann", "secret")).startsWith("default/ann");
        long connections = slapd.logged("ACCEPT from");
        assertThat(logIn(ldap, "ann", "wrong")).isEqualTo("BAD_CREDENTIALS");
        assertThat(poll(ldap, "default", "ann")).contains("staff");
        assertThat(slapd.logged("ACCEPT from")).isEqualTo(connections);

        slapd.stop();
        slapd.start();

        assertThat(logIn(ldap, "ann", "secret")).startsWith("default/ann");
    }

    @ParameterizedTest
    @CsvSource({"ldaps, true", "ldap, true", "ldap, false"})
    @Timeout(value = 50, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aSilentServerTimesOut(String scheme, String startTls) throws Exception {
        try (var silent = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.1"))) {
            String url = scheme + "://127.0.0.1:" + silent.getLocalPort();
            Authenticator ldap =
                    open(
                            "servers",
                            url,
                            "startTls",
                            startTls,
                            "caCertificate",
                            "-",
                            "timeoutSeconds",
                            "1");
            assertThat(logIn(ldap, "ann", "secret")).isEqualTo("NOT_READY");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    servers        | -                       | servers is required
                    servers        | https://a               | servers must have only URLs
                    servers        | ldap://a/dc=example     | servers must have only URLs
                    caCertificate  | /etc/ca.pem             | caCertificate must be certificates as PEM
                    bindDn         | -                       | bindPassword needs 'bindDn'
                    bindPassword   | ''                      | bindDn needs a 'bindPassword'
                    userBase       | -                       | userBase or 'userDn' is required
                    userBase       | people                  | userBase is not a valid DN
                    userDn         | uid={user},dc=example   | userDn cannot be combined
                    userFilter     | (uid=ann)               | userFilter must contain {user}
                    userFilter     | (uid={user}             | userFilter is not a valid filter
                    groupFilter    | (cn=*)                  | groupFilter must contain
                    nameAttribute  | a b                     | nameAttribute is 'a b'
                    tenant         | a/b                     | tenant is invalid
                    timeoutSeconds | 0                       | timeoutSeconds is 0
                    """)
    void invalidSettingsAreRefused(String key, String value, String message) {
        assertThatThrownBy(() -> open(key, value))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("plugins.auth-ldap." + message);
    }
}
