// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import org.junit.jupiter.api.Tag;

import java.nio.file.Path;
import java.util.Map;

/** Logins through auth-ldap and slapd, with StartTLS. */
@Tag("system")
class LdapLoginsTest extends ExternalLoginsSuite {
    private Slapd slapd;

    @Override
    String pluginId() {
        return "auth-ldap";
    }

    @Override
    Map<String, Object> createServer(Path folder) throws Exception {
        slapd = new Slapd(folder);
        return Map.of(
                "servers",
                slapd.ldap(),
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
                "tenantAttribute",
                "o",
                "timeoutSeconds",
                60);
    }

    @Override
    void stopServer() throws Exception {
        slapd.stop();
    }

    @Override
    void restartServer() throws Exception {
        slapd.start();
    }

    @Override
    void closeServer() throws Exception {
        slapd.close();
    }

    @Override
    void addUser(String name, String tenant) throws Exception {
        slapd.addUser(name, tenant, "staff");
    }

    @Override
    void removeFromStaff(String name) throws Exception {
        slapd.leave(name, "staff");
    }

    @Override
    void deleteUser(String name) throws Exception {
        slapd.admin().delete(Slapd.dn(name));
    }

    @Override
    long loginCalls(String name) throws Exception {
        return slapd.binds(name);
    }

    @Override
    long allCalls(String name) throws Exception {
        return slapd.logged("filter=\"(uid=" + name + ")\"");
    }
}
